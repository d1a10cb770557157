ww_test(test_client SOURCES messages_test.cpp request_test.cpp response_parser_test.cpp LINK ww_client)
