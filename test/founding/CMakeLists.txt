ww_test_library(ww_bootstrap_env SOURCES bootstrap_env.cpp LINK ww_cluster)
ww_test(test_founding
  SOURCES bootstrap_fsm_test.cpp bootstrap_infer_test.cpp bootstrap_member_test.cpp
    bootstrap_messages_test.cpp bootstrap_names_test.cpp bootstrap_orphan_test.cpp bootstrap_pace_test.cpp bootstrap_phases_test.cpp
    bootstrap_restored_test.cpp bootstrap_rivals_test.cpp bootstrap_stated_test.cpp bootstrap_storm_test.cpp
  LINK ww_bootstrap_env HOT ww_bootstrap_env ww_founding TIMEOUT 400)
ww_test(test_founding_io REACTOR SOURCES bootstrap_loop_test.cpp LINK ww_cluster_io)
ww_compile_apart(bootstrap_storm_test.cpp)
