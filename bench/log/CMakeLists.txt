ww_bench(bench_log SOURCES planner_bench.cpp append_bench.cpp LINK ww_log_io PkgConfig::LIBURING)
