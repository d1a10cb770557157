ww_test(test_discovery
  SOURCES api_store.cpp candidate_test.cpp dns_answer_test.cpp guesses_test.cpp kubernetes_objects_test.cpp kubernetes_watch_test.cpp
    own_address_test.cpp peers_file_test.cpp refresh_fsm_test.cpp resolv_conf_test.cpp
  LINK ww_discovery)

# For each reactor, because c-ares waits on descriptors of its own.
ww_test(test_discovery_io EACH_REACTOR SYSTEM_CASES
  SOURCES api_server.cpp api_server_test.cpp api_store.cpp cached_dns_test.cpp dns_responder.cpp
    dns_query_test.cpp dns_source_test.cpp dnsmasq_test.cpp file_source_test.cpp guessing_source_test.cpp kubernetes_source_test.cpp
    test_certificates.cpp
  LINK ww_discovery ww_discovery_io)

# For the integration tests: the API server as a process.
add_executable(ww_test_api_server api_server.cpp api_server_main.cpp api_store.cpp test_certificates.cpp)
ww_common(ww_test_api_server)
ww_optimise_less(ww_test_api_server asio)
target_link_libraries(ww_test_api_server PRIVATE ww_test_reactor ww_discovery_io ww_reactor_${WHITEWATER_TEST_REACTOR})
set_target_properties(ww_test_api_server PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
ww_compile_apart(dnsmasq_test.cpp file_source_test.cpp)
