ww_test(test_standby
  SOURCES census_test.cpp comparison_test.cpp copy_test.cpp guard_test.cpp leader_test.cpp source_facts_test.cpp store_test.cpp
  LINK ww_standby)
