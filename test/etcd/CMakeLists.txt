ww_test(test_etcd SOURCES listeners_test.cpp translate_test.cpp LINK ww_etcd)
