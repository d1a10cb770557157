# Pure: no reactor.
ww_test(test_net
  SOURCES client_share_test.cpp frame_test.cpp handshake_test.cpp run_table_test.cpp http_message_test.cpp message_codec_test.cpp reactor_probe_test.cpp
          operator_reserve_test.cpp send_queue_test.cpp sniff_test.cpp snapshot_message_test.cpp snapshot_fsm_test.cpp
  LINK ww_net ww_net_probe)
# On the reactor, once per backend.
ww_test(test_net_io EACH_REACTOR SYSTEM_CASES
  SOURCES http2_test.cpp http_test.cpp http_limits_test.cpp http_parts_test.cpp listener_test.cpp peer_acceptor_test.cpp peer_link_test.cpp reconnects_test.cpp server_tls_test.cpp snapshot_transfer_test.cpp storm_test.cpp
          task_group_test.cpp tls_engine_test.cpp turn_test.cpp watchdog_test.cpp worker_thread_test.cpp peer_tls_test.cpp rpc_test.cpp
          ../discovery/test_certificates.cpp
  LINK ww_net_io ww_rpc)

if(NOT CMAKE_CROSSCOMPILING)
  list(TRANSFORM WHITEWATER_uring_DEFINITIONS PREPEND -D OUTPUT_VARIABLE uring_flags)
  list(TRANSFORM WHITEWATER_epoll_DEFINITIONS PREPEND -D OUTPUT_VARIABLE epoll_flags)
  get_target_property(common_flags ww_boost INTERFACE_COMPILE_DEFINITIONS)
  list(TRANSFORM common_flags PREPEND -D)
  add_test(NAME test_same_asio COMMAND "${CMAKE_CURRENT_SOURCE_DIR}/same_asio.py" "$<JOIN:${uring_flags}, >" "$<JOIN:${epoll_flags}, >"
    "${CMAKE_CXX_COMPILER}" -std=c++20 -I "$<TARGET_PROPERTY:ww_boost,INTERFACE_INCLUDE_DIRECTORIES>" ${common_flags})
endif()
