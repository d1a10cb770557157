# The load generator and what uses it: processes of their own that drive a running cluster over HTTP and gRPC.
find_package(OpenSSL REQUIRED COMPONENTS SSL)
ww_library(ww_load
  # The two that include CLI11 come first, so that a unity build reads it once.
  SOURCES cli.cpp load_commands.cpp
    addresses.cpp check.cpp compactor.cpp connection.cpp driver.cpp event_ledger.cpp exchange.cpp fleet_workloads.cpp grpc_exchange.cpp
    grpc_session.cpp histogram.cpp http_answer.cpp json_exchange.cpp key_space.cpp key_workloads.cpp lease_workloads.cpp load.cpp outcome.cpp
    process_cpu.cpp range_client.cpp record.cpp report.cpp requests.cpp schedule.cpp statistics.cpp stream_exchange.cpp system.cpp
    tls.cpp update_workload.cpp watchers.cpp workload.cpp
  LINK ww_status ww_discovery ww_json ww_proto CLI11::CLI11 fmt::fmt OpenSSL::SSL PkgConfig::CARES PkgConfig::NGHTTP2)
target_include_directories(ww_load PUBLIC "${CMAKE_SOURCE_DIR}/bench")
add_executable(whitewater-load main.cpp)
add_executable(latency_profile latency_profile.cpp)
add_executable(write_floor write_floor.cpp)
foreach(tool whitewater-load latency_profile write_floor)
  target_link_libraries(${tool} PRIVATE ww_load)
  set_target_properties(${tool} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bench")
endforeach()
target_link_libraries(write_floor PRIVATE Threads::Threads)
