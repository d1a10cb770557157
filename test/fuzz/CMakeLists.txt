# libFuzzer targets, in a build of their own (the preset `fuzz`): instrumented, with AddressSanitizer and UBSan, and of the
# sources only what reads bytes that come from outside. `ninja fuzz` builds all of them.
if(NOT CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  message(FATAL_ERROR "The fuzz targets need clang (libFuzzer). Debian: apt-get install clang-19 libclang-rt-19-dev")
endif()
find_package(OpenSSL REQUIRED COMPONENTS Crypto SSL)

# What AddressSanitizer sees as well is left out of UBSan: a quarter of the time to build. Outlined checks save a further seventh.
set(fuzz_flags -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize=null,vptr,object-size -fno-sanitize-recover=all
    -fsanitize-address-outline-instrumentation -fno-omit-frame-pointer -O1 -g1)
# The pure layers are here as a whole, so that a function may move from one file to another. Of the others, the files that read.
file(GLOB pure CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/src/api/*.cpp" "${CMAKE_SOURCE_DIR}/src/base/*.cpp"
    "${CMAKE_SOURCE_DIR}/src/core/*.cpp" "${CMAKE_SOURCE_DIR}/src/kv/*.cpp" "${CMAKE_SOURCE_DIR}/src/api/json/*.cpp")
set(sources
  auth/jwt
  cluster/removal_message
  discovery/candidate discovery/dns/answer discovery/kubernetes/objects discovery/kubernetes/request
  discovery/kubernetes/watch_fsm discovery/peers_file discovery/kubernetes/pod_set
  founding/bootstrap_messages founding/founders
  log/batch_index log/block_reader log/format log/recovery log/salvage log/salvage_end log/salvage_survey log/segment_check
  log/spare_damage
  net/keys net/member_tls net/revocations net/server_tls net/sniff net/tls_context
  net/peer/frame net/peer/handshake net/peer/handshake_codec net/peer/message_codec net/peer/run_table
  net/peer/snapshot_message
  repair/messages standby/census/findings standby/census/readers standby/census/writers standby/member_messages
  status/fields status/standby)
list(TRANSFORM sources PREPEND "${CMAKE_SOURCE_DIR}/src/")
list(TRANSFORM sources APPEND ".cpp")

add_subdirectory("${CMAKE_SOURCE_DIR}/src/api/proto" "${CMAKE_BINARY_DIR}/api")
add_library(fuzz_code STATIC ${pure} ${sources} ../kv/memory_backend.cpp)
ww_common(fuzz_code)
target_include_directories(fuzz_code PUBLIC "${CMAKE_SOURCE_DIR}/test")
target_compile_options(fuzz_code PUBLIC ${fuzz_flags})
target_link_libraries(fuzz_code PUBLIC fmt::fmt OpenSSL::SSL ww_proto)
target_precompile_headers(fuzz_code PRIVATE ${WHITEWATER_PCH_STANDARD})

# What clients send over gRPC, and the server's side of their connections.
set(grpc_sources
  gateway/grpc/call gateway/grpc/gzip
  net/backend/socket net/backend/timer net/backend/asio_sources net/timeout
  net/asio_ssl_sources net/event net/reactor net/socket_util net/stream net/task_group net/tls_engine net/watchdog
  net/tls_review net/http/message net/client_share net/http2/connection net/http2/frame_buffer net/http2/reconnects
  net/http2/server net/http2/stream net/operator_reserve)
list(TRANSFORM grpc_sources PREPEND "${CMAKE_SOURCE_DIR}/src/")
list(TRANSFORM grpc_sources APPEND ".cpp")
add_library(fuzz_grpc STATIC ${grpc_sources})
target_link_libraries(fuzz_grpc PUBLIC fuzz_code ww_proto OpenSSL::SSL PkgConfig::LIBURING PkgConfig::NGHTTP2 ZLIB::ZLIB Threads::Threads)
target_precompile_headers(fuzz_grpc PRIVATE ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_ASIO})

file(GLOB backup_sources CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/src/backup/*.cpp")
list(FILTER backup_sources EXCLUDE REGEX "/(backup_folder|catalog|chain|choice|etcd_directory|files|timeline)\\.cpp$")

add_library(fuzz_main OBJECT fuzz_main.cpp)
target_link_libraries(fuzz_main PRIVATE fuzz_code)
target_precompile_headers(fuzz_main REUSE_FROM fuzz_code)

add_custom_target(fuzz)
foreach(name backup configuration discovery frames handshake image log messages repair requests snapshot_messages snapshot_store standby undo)
  add_executable(fuzz_${name} ${name}_fuzz.cpp)
  target_precompile_headers(fuzz_${name} REUSE_FROM fuzz_code)
  target_link_libraries(fuzz_${name} PRIVATE fuzz_main fuzz_code)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined)
  add_dependencies(fuzz fuzz_${name})
endforeach()
target_sources(fuzz_backup PRIVATE ${backup_sources})
set(undo_sources backup/catalog options/value undo/difference undo/plan_file undo/point undo/selection undo/unified_diff)
list(TRANSFORM undo_sources REPLACE ".+" "${CMAKE_SOURCE_DIR}/src/\\0.cpp")
target_sources(fuzz_undo PRIVATE ${undo_sources})
foreach(name http2 protobuf)
  add_executable(fuzz_${name} ${name}_fuzz.cpp)
  target_precompile_headers(fuzz_${name} REUSE_FROM fuzz_grpc)
  target_link_libraries(fuzz_${name} PRIVATE fuzz_main fuzz_grpc)
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined)
  add_dependencies(fuzz fuzz_${name})
endforeach()
