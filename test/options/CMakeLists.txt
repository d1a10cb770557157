ww_test(test_options SOURCES check_test.cpp config_watch_test.cpp options_test.cpp retention_test.cpp value_test.cpp LINK ww_options)
ww_test(test_memory_budget SOURCES memory_budget_test.cpp LINK ww_memory_budget)
ww_test(test_discovery_setup REACTOR SOURCES discovery_setup_test.cpp LINK ww_discovery_setup)
