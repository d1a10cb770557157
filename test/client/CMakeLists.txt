# secret_files.cpp is part of a reactor's library, which these tests do not link.
ww_test(test_client SOURCES messages_test.cpp request_test.cpp response_parser_test.cpp ../../src/options/secret_files.cpp LINK ww_client)
