ww_library(ww_store_check SOURCES store_check.cpp LINK ww_kv)
# Which folder holds the store.
ww_library(ww_store_slots SOURCES store_slots.cpp LINK ww_log_io ww_whole_file)
ww_library(ww_whole_file SOURCES whole_file.cpp LINK ww_base)
# A data directory that a restore fills.
ww_library(ww_restored_data SOURCES restored_data.cpp LINK ww_backup_io ww_kv_rocksdb ww_store_slots ww_whole_file)

# The running replica: the loop around it, its links to the others, and what it keeps on disk.
ww_reactor_library(ww_runtime
  SOURCES copied_cluster.cpp copied_data.cpp identity.cpp member_notes.cpp peers.cpp replica_loop.cpp snapshots.cpp
  LINK ww_founding ww_json ww_kv_rocksdb ww_log_io ww_options ww_replica ww_restored_data ww_store_check ww_store_slots
  REACTOR_LINK ww_discovery_io ww_service)
