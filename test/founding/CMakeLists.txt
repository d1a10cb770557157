ww_test(test_founding
  SOURCES bootstrap_env.cpp bootstrap_fsm_test.cpp bootstrap_infer_test.cpp bootstrap_member_test.cpp
    bootstrap_messages_test.cpp bootstrap_names_test.cpp bootstrap_orphan_test.cpp bootstrap_pace_test.cpp bootstrap_phases_test.cpp
    bootstrap_restored_test.cpp bootstrap_rivals_test.cpp bootstrap_stated_test.cpp bootstrap_storm_test.cpp
  LINK ww_cluster TIMEOUT 400)
ww_test(test_founding_io REACTOR SOURCES bootstrap_loop_test.cpp LINK ww_cluster_io)
