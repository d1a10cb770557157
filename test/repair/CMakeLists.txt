ww_test(test_repair SOURCES comparison_test.cpp log_repair_test.cpp messages_test.cpp pass_test.cpp repair_fsm_test.cpp
  store_repair_test.cpp
  LINK ww_repair ww_log fmt::fmt)
