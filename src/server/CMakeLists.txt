ww_library(ww_process SOURCES process.cpp)
ww_library(ww_systemd SOURCES systemd.cpp LINK ww_base)
ww_library(ww_log_sink SOURCES fail_stop.cpp log_queue.cpp log_sink.cpp LINK ww_base spdlog::spdlog Threads::Threads)

# One member: the wiring of all layers, and the executables whitewater (io_uring) and whitewater-epoll.
ww_library(ww_server ASIO COLD
  SOURCES ending.cpp housekeeping.cpp parts.cpp process_host.cpp startup.cpp tls_files.cpp users.cpp watched_tls.cpp context.cpp
          frontend/client_servers.cpp frontend/frontend.cpp frontend/listen_addresses.cpp frontend/network_thread.cpp
          status/facts.cpp status/operator_pages.cpp status/own_facts.cpp status/top_reports.cpp
          status/usage.cpp
          peering/index_room.cpp peering/introduce.cpp peering/joining.cpp peering/log_beginning.cpp
          peering/member_gate.cpp peering/own_attributes.cpp peering/peer_calls.cpp peering/peer_search.cpp
          peering/member_rows.cpp peering/peering.cpp peering/placement.cpp peering/running_member.cpp
          repair/damage_book.cpp repair/log_repair.cpp repair/questions.cpp repair/repairs.cpp repair/scrub.cpp
          damaged_disk.cpp disk.cpp etcd_guard.cpp etcd_import.cpp new_cluster.cpp restore_inbox.cpp standby.cpp stop_order.cpp
          service_reports.cpp
  LINK ww_cluster_io ww_discovery_setup ww_gateway ww_repair ww_service ww_standby_io ww_systemd)
ww_library(ww_main ASIO COLD SOURCES main.cpp allocator.cpp LINK ww_cli ww_discover ww_log_sink ww_process ww_server)
if(NOT WHITEWATER_SANITIZER)  # the sanitizers have an allocator of their own
  target_compile_definitions(ww_main PRIVATE WHITEWATER_JEMALLOC)
  target_link_libraries(ww_main PUBLIC ww_jemalloc)
endif()

# Of an inline function the linker keeps the first copy. So the fully optimised libraries come before the COLD ones.
set(objects ww_net_io ww_gateway ww_service ww_runtime ww_replica ww_core ww_kv ww_api ww_watch ww_main)
list(TRANSFORM objects REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
set(program_uring whitewater)
set(program_epoll whitewater-epoll)
foreach(reactor ${WHITEWATER_REACTORS})
  add_executable(${program_${reactor}} ${objects})
  target_link_libraries(${program_${reactor}} PRIVATE ww_reactor_${reactor} ww_main)
  set_target_properties(${program_${reactor}} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
endforeach()
