ww_test(test_base SOURCES backoff_test.cpp crc32c_test.cpp codec_test.cpp fair_queue_test.cpp line_limiter_test.cpp outside_file_test.cpp
  token_bucket_test.cpp LINK ww_base)
ww_test(test_json_text SOURCES json_text_test.cpp LINK ww_json)
