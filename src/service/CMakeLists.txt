# etcd's services, one function for each method, without HTTP or gRPC.
ww_library(ww_service ASIO
  SOURCES damage.cpp disk_reader.cpp guard.cpp host.cpp lease_renewals.cpp lease_service.cpp watch_service.cpp
          call/boundary.cpp call/client_meter.cpp call/counted_call.cpp call/dispatcher.cpp call/diversion.cpp call/diversion_fsm.cpp
          call/slow_log.cpp
          kv/kv_call.cpp kv/kv_service.cpp kv/pair_reader.cpp kv/range_chunks.cpp kv/read_fsm.cpp kv/read_pacer.cpp
          kv/txn_reader.cpp kv/write_fsm.cpp
          remote/boundary.cpp remote/calls.cpp remote/crossing.cpp remote/streams.cpp
  LINK ww_api_pairs ww_auth ww_net_io ww_replica ww_status ww_watch)

# The services that are called rarely, and the table of all methods.
ww_library(ww_services ASIO COLD
  SOURCES services.cpp auth_service.cpp backup_service.cpp cluster_service.cpp commit_probe.cpp election_service.cpp local_watch.cpp
          lock_service.cpp maintenance_service.cpp operator_service.cpp password_worker.cpp quota_pages.cpp shared_overview.cpp
          store_hash.cpp turns.cpp
  LINK ww_backup ww_service)
target_link_libraries(ww_service PUBLIC ww_services)
