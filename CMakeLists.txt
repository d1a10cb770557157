cmake_minimum_required(VERSION 3.25)
include(cmake/choose_compiler.cmake)
project(whitewater VERSION 1.15.1 LANGUAGES C CXX)

list(APPEND CMAKE_MODULE_PATH "${CMAKE_CURRENT_SOURCE_DIR}/cmake")
include(compiler)      # the compilers that work, and why the others are refused
include(hardening)     # what makes a fault of memory hard to exploit
include(profile)       # profile-guided optimisation of the release
include(dependencies)  # every third-party library, as an imported target
include(targets)       # ww_library, ww_test, ww_bench

# ./dev up turns these off: they alone need Catch2 and google-benchmark.
option(WHITEWATER_TESTS "Build the tests" ON)
option(WHITEWATER_BENCH "Build the benchmarks" ON)
option(WHITEWATER_FUZZ "Build the fuzz targets, and nothing else (needs clang)" OFF)
if(WHITEWATER_FUZZ)
  add_subdirectory(test/fuzz)
  return()
endif()

add_subdirectory(src)
add_subdirectory(packaging)

# The preset `release` compiles up to 20 sources of a library as one, so that Asio's and the standard library's templates are
# instantiated and optimised once for all of them. Tests and benchmarks keep that size where a preset changes it.
set(CMAKE_UNITY_BUILD_BATCH_SIZE 20)
if(WHITEWATER_TESTS)
  enable_testing()
  add_subdirectory(test)
endif()
if(WHITEWATER_BENCH)
  add_subdirectory(bench)
endif()
