if(WHITEWATER_BENCH)
  ww_test(test_load SECOND_TIER
    SOURCES cli_test.cpp event_ledger_test.cpp exchange_test.cpp fake_http2.cpp fake_server.cpp histogram_test.cpp
      http_answer_test.cpp load_test.cpp record_test.cpp schedule_test.cpp statistics_test.cpp workload_test.cpp
    LINK ww_load PkgConfig::LZ4 Threads::Threads)
endif()
