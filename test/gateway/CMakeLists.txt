ww_test(test_gateway REACTOR
  SOURCES crossing_test.cpp grpc_test.cpp http_test.cpp json_stream_test.cpp ../replica/replica_env.cpp
  LINK ww_gateway ww_service)
