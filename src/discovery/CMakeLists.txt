# Candidates, DNS answers, pods and the refresh policy, without Asio.
ww_library(ww_discovery
  SOURCES candidate.cpp dns_answer.cpp dns_trouble.cpp guesses.cpp kubernetes_objects.cpp kubernetes_request.cpp
    kubernetes_watch_fsm.cpp peers_file.cpp pod_set.cpp refresh_fsm.cpp resolv_conf.cpp service_name.cpp
  LINK ww_base ww_core_types ww_json)

ww_library(ww_small_file SOURCES small_file.cpp)

# c-ares and TLS on the reactor, the sources and the refresh loop.
ww_reactor_library(ww_discovery_io
  SOURCES dns_lookup.cpp dns_query.cpp dns_source.cpp file_source.cpp guessing_source.cpp kubernetes_access.cpp
    kubernetes_client.cpp kubernetes_label.cpp kubernetes_source.cpp peer_refresher.cpp
    peer_source.cpp resolver.cpp service_account.cpp static_source.cpp
  LINK ww_small_file ww_discovery PkgConfig::CARES
  REACTOR_LINK ww_net_io)
