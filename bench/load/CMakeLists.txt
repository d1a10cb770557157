# The load generator and what uses it: processes of their own that drive a running cluster over HTTP and gRPC.
find_package(OpenSSL REQUIRED COMPONENTS SSL)
ww_library(ww_load
  SOURCES addresses.cpp check.cpp cli.cpp connection.cpp exchange.cpp grpc_exchange.cpp histogram.cpp http_answer.cpp
    json_exchange.cpp load.cpp outcome.cpp range_client.cpp record.cpp report.cpp requests.cpp schedule.cpp statistics.cpp system.cpp tls.cpp
  LINK ww_status ww_discovery ww_json ww_proto CLI11::CLI11 fmt::fmt OpenSSL::SSL PkgConfig::CARES PkgConfig::NGHTTP2)
target_include_directories(ww_load PUBLIC "${CMAKE_SOURCE_DIR}/bench")
add_executable(whitewater-load main.cpp)
add_executable(latency_profile latency_profile.cpp)
foreach(tool whitewater-load latency_profile)
  target_link_libraries(${tool} PRIVATE ww_load)
  set_target_properties(${tool} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bench")
endforeach()
