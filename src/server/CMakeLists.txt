ww_library(ww_process SOURCES process.cpp)
ww_library(ww_log_sink SOURCES log_sink.cpp LINK ww_base spdlog::spdlog)

# One member: the wiring of all layers, and the executables whitewater (io_uring) and whitewater-epoll.
ww_reactor_library(ww_server
  SOURCES calling_command.cpp disk.cpp ending.cpp etcd_import.cpp facts.cpp introduce.cpp large_requests.cpp listen_addresses.cpp listeners.cpp log_beginning.cpp
          member_gate.cpp member_rows.cpp client_memory.cpp new_cluster.cpp operator_pages.cpp own_attributes.cpp own_facts.cpp parts.cpp peer_calls.cpp peer_search.cpp placement.cpp
          process_host.cpp restore_inbox.cpp running_member.cpp startup.cpp stop_order.cpp systemd.cpp usage.cpp users.cpp watched_tls.cpp watches.cpp
  REACTOR_LINK ww_cluster_io ww_discovery_setup ww_gateway ww_service)
ww_reactor_executable(whitewater SOURCES main.cpp LINK ww_cli ww_log_sink ww_process REACTOR_LINK ww_server ww_discover)
foreach(reactor ${WHITEWATER_REACTORS})
  string(REPLACE "uring" "whitewater" target "${reactor}")
  string(REPLACE "epoll" "whitewater-epoll" target "${target}")
  target_compile_definitions(${target} PRIVATE WHITEWATER_VERSION="${PROJECT_VERSION}")
  if(NOT WHITEWATER_SANITIZER)  # the sanitizers have an allocator of their own
    target_sources(${target} PRIVATE allocator.cpp)
    target_link_libraries(${target} PRIVATE PkgConfig::JEMALLOC)
  endif()
endforeach()
