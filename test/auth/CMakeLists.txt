# All that is pure about who gets in, in one program: its list of mistakes builds nothing else.
ww_test(test_auth SOURCES tokens_test.cpp ../cluster/closure_fsm_test.cpp ../kv/auth_test.cpp ../net/member_tls_test.cpp
  ../net/port_policy_test.cpp
  LINK ww_net ww_auth ww_cluster ww_kv)
