# libFuzzer targets, in a build of their own (the preset `fuzz`): instrumented, with AddressSanitizer and UBSan, and of the
# sources only what reads bytes that come from outside. `ninja fuzz` builds all of them.
if(NOT CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  message(FATAL_ERROR "The fuzz targets need clang (libFuzzer). Debian: apt-get install clang-19 libclang-rt-19-dev")
endif()
find_package(OpenSSL REQUIRED COMPONENTS Crypto SSL)

# What AddressSanitizer sees as well is left out of UBSan: a quarter of the time to build. Outlined checks save a further seventh.
set(fuzz_flags -fsanitize=fuzzer-no-link,address,undefined -fno-sanitize=null,vptr,object-size -fno-sanitize-recover=all
    -fsanitize-address-outline-instrumentation -ffunction-sections -fdata-sections -fno-omit-frame-pointer -O1 -g1)
# The pure layers are here as a whole, so that a function may move from one file to another. Of the others, the files that read.
file(GLOB pure CONFIGURE_DEPENDS "${CMAKE_SOURCE_DIR}/src/api/*.cpp" "${CMAKE_SOURCE_DIR}/src/base/*.cpp"
    "${CMAKE_SOURCE_DIR}/src/core/*.cpp" "${CMAKE_SOURCE_DIR}/src/kv/*.cpp" "${CMAKE_SOURCE_DIR}/src/api/json/*.cpp")
set(sources
  auth/jwt backup/catalog
  cluster/lease_message cluster/member_attributes cluster/member_messages cluster/removal_message cluster/usage_message
  discovery/candidate discovery/dns/answer discovery/kubernetes/objects discovery/kubernetes/request
  discovery/kubernetes/watch_fsm discovery/peers_file discovery/kubernetes/pod_set
  founding/bootstrap_messages founding/founders
  log/batch_index log/block_reader log/format log/recovery log/salvage log/salvage_end log/salvage_survey log/segment_check
  log/spare_damage
  net/certificate_rules net/http/message net/keys net/member_tls net/revocations net/server_tls net/sniff net/tls_context
  net/peer/frame net/peer/handshake net/peer/handshake_codec net/peer/message_codec net/peer/run_table
  net/peer/snapshot_message
  options/value repair/messages standby/census/findings standby/census/readers standby/census/writers standby/member_messages)
list(TRANSFORM sources PREPEND "${CMAKE_SOURCE_DIR}/src/")
list(TRANSFORM sources APPEND ".cpp")

add_subdirectory("${CMAKE_SOURCE_DIR}/src/api/proto" "${CMAKE_BINARY_DIR}/api")
# It compares each unknown name with all known ones, letter by letter. Tracing that would take most of the time.
set_source_files_properties("${CMAKE_SOURCE_DIR}/src/options/value.cpp" PROPERTIES COMPILE_OPTIONS -fno-sanitize-coverage=trace-cmp)
add_library(fuzz_code STATIC ${pure} ${sources} ../kv/memory_backend.cpp)
ww_common(fuzz_code)
target_include_directories(fuzz_code PUBLIC "${CMAKE_SOURCE_DIR}/test")
target_compile_options(fuzz_code PUBLIC ${fuzz_flags})
target_link_libraries(fuzz_code PUBLIC fmt::fmt OpenSSL::SSL PkgConfig::LZ4 ww_proto)
target_precompile_headers(fuzz_code PRIVATE ${WHITEWATER_PCH_STANDARD})

# fuzz_library(NAME [ASIO] SOURCES FILE... LINK ...): files of src, without their ending.
function(fuzz_library name)
  cmake_parse_arguments(ARG "ASIO" "" "SOURCES;LINK" ${ARGN})
  list(TRANSFORM ARG_SOURCES REPLACE ".+" "${CMAKE_SOURCE_DIR}/src/\\0.cpp")
  add_library(${name} STATIC ${ARG_SOURCES})
  target_link_libraries(${name} PUBLIC fuzz_code ${ARG_LINK})
  if(ARG_ASIO)
    target_precompile_headers(${name} PRIVATE ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_ASIO})
  else()
    target_precompile_headers(${name} REUSE_FROM fuzz_code)
  endif()
endfunction()

add_subdirectory("${CMAKE_SOURCE_DIR}/src/ui" "${CMAKE_BINARY_DIR}/ui")
fuzz_library(fuzz_backup_code SOURCES backup/bolt_format backup/bolt_reader backup/bolt_writer backup/etcd_records backup/etcd_wal
  backup/history backup/increment backup/restore backup/restore_receiver backup/snapshot_export backup/snapshot_file)
fuzz_library(fuzz_client_code SOURCES client/messages client/request client/response_parser)
fuzz_library(fuzz_cli_code LINK CLI11::CLI11 SOURCES cli/client_flags cli/command cli/data_flags cli/parser cli/quoted_text cli/txn_text)
fuzz_library(fuzz_etcd_code LINK PkgConfig::YAML_CPP SOURCES etcd/config_file etcd/corruption_checks etcd/flags etcd/listeners etcd/logging
  etcd/members etcd/settings etcd/sources etcd/translate etcd/values)
fuzz_library(fuzz_notes_code SOURCES cluster/membership_history log/meta runtime/member_notes runtime/repair_notes runtime/store_slots
  runtime/whole_file)
fuzz_library(fuzz_options_code LINK CLI11::CLI11 SOURCES discovery/dns/resolv_conf options/as_etcd options/auth_token options/check
  options/check_listeners options/limits options/load options/memory_budget options/retention options/source options/table)
ww_compile_apart("${CMAKE_SOURCE_DIR}/src/options/memory_budget.cpp" "${CMAKE_SOURCE_DIR}/src/options/limits.cpp")
fuzz_library(fuzz_status_code LINK ww_ui SOURCES status/damage_reports status/doctor status/door status/fields status/health
  status/member_stats status/member_table status/quotas status/router status/slow_requests status/standby status/top)
fuzz_library(fuzz_undo_code LINK PkgConfig::YAML_CPP SOURCES undo/difference undo/key_file undo/plan_file undo/point undo/selection
  undo/unified_diff)
fuzz_library(fuzz_net_code ASIO LINK PkgConfig::LIBURING PkgConfig::NGHTTP2 ZLIB::ZLIB Threads::Threads SOURCES
  gateway/grpc/call gateway/grpc/gzip net/backend/socket net/backend/timer net/backend/asio_sources net/timeout
  net/asio_ssl_sources net/event net/reactor net/socket_util net/stream net/task_group net/tls_engine net/watchdog net/tls_review
  net/client_share net/operator_reserve net/http2/connection net/http2/frame_buffer net/http2/reconnects net/http2/server
  net/http2/stream net/http2/grpc_channel net/beast_sources net/http/parser net/http/parted_answer net/http/server)

add_library(fuzz_main OBJECT fuzz_main.cpp)
target_link_libraries(fuzz_main PRIVATE fuzz_code)
target_precompile_headers(fuzz_main REUSE_FROM fuzz_code)

add_custom_target(fuzz)
# fuzz_target(NAME LIBRARY...): the program fuzz_NAME of NAME_fuzz.cpp. A library is named by the middle of its name.
function(fuzz_target name)
  list(TRANSFORM ARGN REPLACE ".+" "fuzz_\\0_code" OUTPUT_VARIABLE libraries)
  add_executable(fuzz_${name} ${name}_fuzz.cpp)
  if("net" IN_LIST ARGN)
    target_precompile_headers(fuzz_${name} REUSE_FROM fuzz_net_code)
  else()
    target_precompile_headers(fuzz_${name} REUSE_FROM fuzz_code)
  endif()
  target_link_libraries(fuzz_${name} PRIVATE fuzz_main ${libraries} fuzz_code)
  # A file is linked without the functions that no target calls, and so without the files that those need.
  target_link_options(fuzz_${name} PRIVATE -fsanitize=fuzzer,address,undefined LINKER:--gc-sections)
  add_dependencies(fuzz fuzz_${name})
endfunction()
foreach(name calls configuration discovery frames handshake image log messages repair requests snapshot_messages snapshot_store)
  fuzz_target(${name})
endforeach()
foreach(name grpc_channel http2 protobuf)
  fuzz_target(${name} net)
endforeach()
fuzz_target(backup backup)
fuzz_target(http1 client status net)
fuzz_target(notes notes status)
fuzz_target(options options)
fuzz_target(reports client status)
fuzz_target(settings cli client etcd options)
fuzz_target(standby status)
fuzz_target(undo undo)
