ww_test(test_kv
  SOURCES
    applied_digests_test.cpp
    background_write_test.cpp
    check_test.cpp
    command_codec_test.cpp
    counted_tree_test.cpp
    damage_test.cpp
    flush_planner_test.cpp
    history_read_test.cpp
    index_test.cpp
    leases_test.cpp
    persistence_test.cpp
    prefix_survey_test.cpp
    quota_test.cpp
    recent_keys_test.cpp
    record_test.cpp
    store_compaction_test.cpp
    store_range_test.cpp
    store_txn_test.cpp
    store_write_test.cpp
  LINK ww_kv)

ww_test(test_kv_differential
  SOURCES differential_test.cpp image_test.cpp naive_model.cpp random_request.cpp
  LINK ww_kv_rocksdb)

ww_test(test_kv_rocksdb
  SOURCES
    background_rate_test.cpp
    even_rate_limiter_test.cpp
    foreign_table_test.cpp
    record_cache_test.cpp
    rocksdb_backend_test.cpp
    rocksdb_log_test.cpp
    rocksdb_tables_test.cpp
    store_repair_test.cpp
  LINK ww_kv_rocksdb)

ww_test(test_kv_damage SOURCES damaged_tables_test.cpp LINK ww_kv_rocksdb HOT ww_kv)

ww_test(test_kv_volume SECOND_TIER SOURCES full_volume_test.cpp LINK ww_kv_rocksdb)

ww_test(test_kv_snapshot SOURCES snapshot_test.cpp snapshot_formats_test.cpp LINK ww_kv_rocksdb)

ww_test(test_kv_large SOURCES large_entries_test.cpp LINK ww_kv_rocksdb)
ww_compile_apart(store_txn_test.cpp)
