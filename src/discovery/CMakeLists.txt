# Candidates, DNS answers, pods and the refresh policy, without Asio.
ww_library(ww_discovery COLD
  SOURCES candidate.cpp own_address.cpp peers_file.cpp refresh_fsm.cpp
    dns/answer.cpp dns/guesses.cpp dns/resolv_conf.cpp dns/service_name.cpp dns/trouble.cpp
    kubernetes/objects.cpp kubernetes/pod_set.cpp kubernetes/request.cpp kubernetes/watch_fsm.cpp
  LINK ww_base ww_core_types ww_json)

# c-ares and TLS on the reactor, the sources and the refresh loop.
ww_library(ww_discovery_io ASIO COLD
  SOURCES file_source.cpp peer_refresher.cpp peer_source.cpp static_source.cpp
    dns/guessing_source.cpp dns/lookup.cpp dns/name_source.cpp dns/query.cpp dns/resolver.cpp dns/source.cpp
    kubernetes/access.cpp kubernetes/client.cpp kubernetes/label.cpp kubernetes/service_account.cpp kubernetes/source.cpp
  LINK ww_discovery PkgConfig::CARES ww_net_io)
