ww_test(test_service REACTOR
  SOURCES client_meter_test.cpp cluster_service_test.cpp damaged_store_test.cpp diversion_test.cpp kv_service_test.cpp lease_service_test.cpp pair_reader_test.cpp turns_test.cpp
          txn_reader_test.cpp watch_service_test.cpp ../replica/replica_env.cpp
  LINK ww_service)
ww_test(test_guard REACTOR SOURCES auth_service_test.cpp ../replica/replica_env.cpp LINK ww_service)
