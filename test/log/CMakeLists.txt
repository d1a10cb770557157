ww_test(test_log
  SOURCES format_test.cpp planner_test.cpp recovery_test.cpp crash_test.cpp damage_test.cpp salvage_test.cpp salvage_random_test.cpp
          overflow_test.cpp
  LINK ww_log)
ww_test(test_log_io SYSTEM_CASES
  SOURCES raft_log_test.cpp raft_log_damage_test.cpp data_dir_test.cpp failing_disk_test.cpp filesystem_test.cpp full_volume_test.cpp uring_shortage_test.cpp
  LINK ww_log_io)
ww_test(test_etcd_data SOURCES etcd_data_test.cpp LINK ww_etcd_data)
