ww_test(test_gateway
  SOURCES grpc_test.cpp json_stream_test.cpp long_messages_test.cpp message_parts_test.cpp ../replica/replica_env.cpp
  REACTOR_LINK ww_gateway)
