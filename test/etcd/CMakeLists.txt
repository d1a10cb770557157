ww_test(test_etcd SOURCES config_file_test.cpp listeners_test.cpp members_test.cpp start_test.cpp translate_test.cpp LINK ww_etcd ww_options)
