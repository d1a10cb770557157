ww_test_library(core_test_env
  SOURCES builders.cpp solo_env.cpp cluster_env.cpp transcript_env.cpp random_checker.cpp
  LINK ww_test_support ww_core)

ww_test(test_core_unit
  SOURCES quorum_test.cpp log_view_test.cpp progress_test.cpp read_index_test.cpp types_test.cpp messages_test.cpp
          membership_test.cpp
  LINK core_test_env)
ww_test(test_core_paper SOURCES paper_election_test.cpp paper_membership_test.cpp paper_replication_test.cpp batching_test.cpp
  LINK core_test_env)
ww_test(test_core_hazards
  SOURCES hazard_durability_test.cpp hazard_disk_test.cpp hazard_replication_test.cpp hazard_election_test.cpp
          hazard_snapshot_test.cpp missing_entries_test.cpp promises_test.cpp failover_test.cpp log_ends_test.cpp
          member_status_test.cpp forks_test.cpp
  LINK core_test_env)
ww_test(test_core_transcripts SOURCES transcript_test.cpp LINK core_test_env)
target_compile_definitions(test_core_transcripts_objects PRIVATE WHITEWATER_TESTDATA="${CMAKE_CURRENT_SOURCE_DIR}/testdata")
ww_test(test_core_random SOURCES random_test.cpp LINK core_test_env)
