ww_test(test_store_slots SOURCES store_slots_test.cpp LINK ww_store_slots)
ww_test(test_log_rewrite SYSTEM_CASES SOURCES log_rewrite_test.cpp LINK ww_log_rewrite)
ww_test(test_runtime REACTOR SOURCES copied_cluster_test.cpp member_notes_test.cpp peers_test.cpp ../discovery/dns_responder.cpp LINK ww_rpc ww_runtime)
