ww_test(test_standby
  SOURCES comparison_test.cpp copy_test.cpp leader_test.cpp other_clients_test.cpp source_facts_test.cpp store_test.cpp
  LINK ww_standby)
