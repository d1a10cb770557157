ww_bench(bench_api SOURCES api_bench.cpp LINK ww_status)
# Messages are written with the fields that a case is about; the rest keep their defaults.
target_compile_options(bench_api PRIVATE -Wno-missing-field-initializers -Wno-missing-designated-field-initializers)
