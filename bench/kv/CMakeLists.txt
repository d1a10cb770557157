ww_bench(bench_kv SOURCES kv_bench.cpp ../../test/kv/memory_backend.cpp LINK ww_kv_rocksdb)
target_include_directories(bench_kv PRIVATE "${CMAKE_SOURCE_DIR}/test")
