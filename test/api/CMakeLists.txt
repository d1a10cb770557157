ww_test(test_api
  SOURCES base64_test.cpp errors_test.cpp event_cache_test.cpp fuzz_test.cpp gateway_body_test.cpp gateway_limits_test.cpp
          gateway_paths_test.cpp gateway_response_test.cpp grpc_timeout_test.cpp json_codec_test.cpp json_reader_test.cpp
          request_test.cpp response_test.cpp watch_messages_test.cpp
  LINK ww_status TIMEOUT 60)
target_compile_definitions(test_api_objects PRIVATE WHITEWATER_API_TEST_DIR="${CMAKE_CURRENT_SOURCE_DIR}")
# Messages are written with the fields that a case is about; the rest keep their defaults.
target_compile_options(test_api_objects PRIVATE -Wno-missing-field-initializers -Wno-missing-designated-field-initializers)
