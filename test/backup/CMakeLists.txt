ww_test(test_backup SOURCES bolt_test.cpp chain_test.cpp etcd_wal_test.cpp restore_test.cpp LINK ww_backup)
