ww_test(test_replica SOURCES replica_env.cpp admission_test.cpp order_test.cpp proposal_test.cpp read_test.cpp pending_test.cpp auto_compactor_test.cpp catch_up_test.cpp lessor_test.cpp
  compaction_pace_test.cpp damaged_store_test.cpp failover_test.cpp image_pace_test.cpp member_fsm_test.cpp sickness_test.cpp
  replication_watch_test.cpp snapshot_pace_test.cpp
  LINK ww_replica core_test_env fmt::fmt)
