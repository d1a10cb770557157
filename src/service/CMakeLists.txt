# etcd's services, one method for each call, without HTTP or gRPC.
ww_reactor_library(ww_service
  SOURCES auth_service.cpp backup_service.cpp cluster_service.cpp election_service.cpp guard.cpp host.cpp kv_service.cpp lease_renewals.cpp lease_service.cpp
          local_watch.cpp lock_service.cpp maintenance_service.cpp pair_reader.cpp password_worker.cpp store_hash.cpp turns.cpp txn_reader.cpp read_pacer.cpp
          watch_service.cpp
  LINK ww_api ww_auth ww_backup ww_replica ww_watch
  REACTOR_LINK ww_net_io)
