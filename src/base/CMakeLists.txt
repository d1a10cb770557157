ww_library(ww_base SOURCES assert.cpp crc32c.cpp error.cpp fair_queue.cpp host_port.cpp ids.cpp outside_file.cpp small_file.cpp token_bucket.cpp utf8.cpp
  LINK Threads::Threads)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
ww_library(ww_sha256 SOURCES sha256.cpp LINK ww_base OpenSSL::Crypto)
# Boost.JSON's own sources, compiled once, and JSON that people write.
ww_library(ww_json SOURCES boost_json.cpp json_text.cpp)
