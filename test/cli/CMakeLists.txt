ww_test(test_cli
  SOURCES arguments_test.cpp campaign_fsm_test.cpp client_commands_test.cpp election_view_test.cpp etcdctl_print_test.cpp txn_text_test.cpp
          doctor_report_test.cpp etcdctl_arguments_test.cpp etcdctl_commands_test.cpp print_test.cpp quoted_text_test.cpp watch_fsm_test.cpp
          discover_report_test.cpp log_dump_test.cpp scale_plan_test.cpp tls_test.cpp top_report_test.cpp
          check_test.cpp completion_test.cpp man_page_test.cpp ../discovery/test_certificates.cpp
  LINK ww_cli)
ww_compile_apart(tls_test.cpp watch_fsm_test.cpp)
