ww_test(test_golden REACTOR SOURCES messages_test.cpp refusals_test.cpp reports_test.cpp ../replica/replica_env.cpp LINK ww_cli ww_server)
target_compile_options(test_golden_objects PRIVATE -Wno-missing-field-initializers -Wno-missing-designated-field-initializers)
