ww_library(ww_process SOURCES process.cpp)
ww_library(ww_log_sink SOURCES fail_stop.cpp log_sink.cpp LINK ww_base spdlog::spdlog)

# One member: the wiring of all layers, and the executables whitewater (io_uring) and whitewater-epoll.
ww_reactor_library(ww_server
  # Files that include the same headers stand together, because the release build compiles six as one.
  SOURCES ending.cpp operator_pages.cpp own_facts.cpp parts.cpp process_host.cpp startup.cpp
          users.cpp watches.cpp frontend.cpp facts.cpp listen_addresses.cpp watched_tls.cpp
          introduce.cpp joining.cpp large_requests.cpp member_gate.cpp member_rows.cpp new_cluster.cpp
          peer_calls.cpp peer_search.cpp peering.cpp placement.cpp running_member.cpp own_attributes.cpp
          context.cpp disk.cpp etcd_guard.cpp etcd_import.cpp log_beginning.cpp restore_inbox.cpp
          stop_order.cpp systemd.cpp usage.cpp client_servers.cpp network_thread.cpp
  REACTOR_LINK ww_cluster_io ww_discovery_setup ww_gateway ww_service)
ww_reactor_executable(whitewater SOURCES main.cpp allocator.cpp LINK ww_cli ww_log_sink ww_process REACTOR_LINK ww_server ww_discover)
foreach(reactor ${WHITEWATER_REACTORS})
  string(REPLACE "uring" "whitewater" target "${reactor}")
  string(REPLACE "epoll" "whitewater-epoll" target "${target}")
  if(NOT WHITEWATER_SANITIZER)  # the sanitizers have an allocator of their own
    target_compile_definitions(${target} PRIVATE WHITEWATER_JEMALLOC)
    target_link_libraries(${target} PRIVATE PkgConfig::JEMALLOC)
  endif()
endforeach()
