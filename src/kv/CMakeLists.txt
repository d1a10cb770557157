# ww_kv is pure (no Asio, no file): index, store, codec. ww_kv_rocksdb adds the backend on disk.
ww_library(ww_kv
  SOURCES
    auth_record.cpp
    auth_table.cpp
    backend.cpp
    check.cpp
    command_codec.cpp
    compaction_walk.cpp
    counted_tree.cpp
    flush_planner.cpp
    history_read.cpp
    index.cpp
    index_entry.cpp
    kept_tombstones.cpp
    leases.cpp
    overlay.cpp
    range_read.cpp
    ranking.cpp
    read_view.cpp
    recent_keys.cpp
    record.cpp
    rights.cpp
    snapshot.cpp
    store.cpp
    table_journal.cpp
    txn.cpp
    write_reads.cpp
    write_txn.cpp
  LINK ww_base)

ww_library(ww_kv_rocksdb
  SOURCES
    rocksdb/backend.cpp
    rocksdb/bulk.cpp
    rocksdb/cached_records.cpp
    rocksdb/errors.cpp
    rocksdb/folder.cpp
    rocksdb/listener.cpp
    rocksdb/quota_env.cpp
    rocksdb/record_cache.cpp
    rocksdb/records.cpp
    rocksdb/repair.cpp
    rocksdb/table_origin.cpp
    rocksdb/tuning.cpp
    rocksdb/write_thread.cpp
  LINK ww_kv ${WHITEWATER_ROCKSDB})
