ww_bench(bench_watch SOURCES watch_bench.cpp ../../test/kv/memory_backend.cpp LINK ww_watch)
target_include_directories(bench_watch PRIVATE "${CMAKE_SOURCE_DIR}/test")
