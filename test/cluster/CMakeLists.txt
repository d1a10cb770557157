ww_test(test_cluster SOURCES autopilot_fsm_test.cpp lease_message_test.cpp leave_fsm_test.cpp membership_history_test.cpp removal_fsm_test.cpp
          removal_message_test.cpp member_attributes_test.cpp membership_fsm_test.cpp usage_message_test.cpp LINK ww_cluster core_test_env)
ww_test(test_cluster_io REACTOR SOURCES data_place_test.cpp LINK ww_cluster_io)
