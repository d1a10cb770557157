ww_test(test_process SOURCES process_test.cpp LINK ww_process)
ww_test(test_systemd SOURCES systemd_test.cpp LINK ww_systemd)
ww_test(test_log_sink SOURCES log_queue_test.cpp log_sink_test.cpp LINK ww_log_sink ww_json)
ww_test(test_server REACTOR SOURCES disk_test.cpp facts_test.cpp listen_addresses_test.cpp lone_damage_test.cpp parts_test.cpp
  stop_order_test.cpp ../replica/replica_env.cpp LINK ww_server)
