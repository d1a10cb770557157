# etcd's services, one function for each method, without HTTP or gRPC.
ww_reactor_library(ww_service
  # Those that include generated messages come first, so that the release build compiles these headers least often.
  SOURCES services.cpp auth_service.cpp cluster_service.cpp election_service.cpp lock_service.cpp operator_service.cpp
          backup_service.cpp lease_service.cpp maintenance_service.cpp turns.cpp commit_probe.cpp dispatcher.cpp
          boundary.cpp direct_call.cpp encoded_pairs.cpp guard.cpp host.cpp kv_service.cpp lease_renewals.cpp local_watch.cpp pair_reader.cpp password_worker.cpp range_pieces.cpp
          read_pacer.cpp shared_overview.cpp store_hash.cpp txn_reader.cpp unary_call.cpp watch_service.cpp
          remote/boundary.cpp remote/calls.cpp remote/crossing.cpp remote/streams.cpp
  LINK ww_auth ww_backup ww_replica ww_status ww_watch
  REACTOR_LINK ww_net_io)
