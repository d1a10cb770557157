ww_test(test_cli_core SOURCES arguments_test.cpp campaign_fsm_test.cpp doctor_report_test.cpp election_view_test.cpp etcdctl_arguments_test.cpp etcdctl_print_test.cpp print_test.cpp protocol_test.cpp quoted_text_test.cpp scale_plan_test.cpp txn_text_test.cpp watch_fsm_test.cpp LINK ww_cli_core)
ww_test(test_cli SOURCES client_commands_test.cpp etcdctl_commands_test.cpp tls_test.cpp ../discovery/test_certificates.cpp LINK ww_cli_core REACTOR_LINK ww_cli)
ww_test(test_discover SOURCES discover_report_test.cpp LINK ww_discover_core)
ww_test(test_log_dump SOURCES log_dump_test.cpp LINK ww_log_dump)
