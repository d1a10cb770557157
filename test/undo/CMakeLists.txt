ww_test(test_undo
  SOURCES backup_source_test.cpp bursts_test.cpp key_file_test.cpp plan_test.cpp point_test.cpp revert_test.cpp selection_test.cpp unified_diff_test.cpp
  LINK ww_undo)
