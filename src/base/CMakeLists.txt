ww_library(ww_base SOURCES assert.cpp crc32c.cpp error.cpp fair_queue.cpp host_port.cpp ids.cpp journal.cpp outside_file.cpp small_file.cpp
  token_bucket.cpp utf8.cpp
  LINK Threads::Threads)
find_package(OpenSSL REQUIRED COMPONENTS Crypto)
ww_library(ww_sha256 SOURCES sha256.cpp LINK ww_base OpenSSL::Crypto)
# Boost.JSON's own sources, compiled once, and JSON that people write.
ww_library(ww_json SOURCES boost_json.cpp json_text.cpp yaml_text.cpp)
# The allocator of the members and of the simulator.
add_library(ww_aligned_alloc OBJECT aligned_alloc.cpp)
add_library(ww_jemalloc INTERFACE)
target_link_libraries(ww_jemalloc INTERFACE PkgConfig::JEMALLOC $<TARGET_OBJECTS:ww_aligned_alloc>)
