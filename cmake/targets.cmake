# One CMake target per layer, compiled once. Only net/backend is compiled for each of Asio's backends, as ww_reactor_uring and
# ww_reactor_epoll. An executable chooses its reactor by linking one of them.
set(WHITEWATER_REACTORS "uring;epoll" CACHE STRING "Reactors to build: uring, epoll or both")
set(WHITEWATER_uring_DEFINITIONS BOOST_ASIO_DISABLE_EPOLL=1)
set(WHITEWATER_epoll_DEFINITIONS "")
# For tests whose result does not depend on the backend: epoll where it is built, since every machine allows it.
set(WHITEWATER_TEST_REACTOR uring)
if("epoll" IN_LIST WHITEWATER_REACTORS)
  set(WHITEWATER_TEST_REACTOR epoll)
endif()

# Precompiled headers: one per set of flags, shared by all targets with these flags; a third of a clean build's time. They hold
# nothing of our own, so that a changed header rebuilds only who includes it. All targets define the same macros for them.
# The preset `dev` builds without them, which shows a source that does not include what it uses.
set(WHITEWATER_PCH_STANDARD <algorithm> <array> <charconv> <chrono> <cstdint> <deque> <filesystem> <fstream> <functional> <list> <map>
    <memory> <optional> <ranges> <set> <span> <string> <string_view> <thread> <utility> <variant> <vector>
    <boost/circular_buffer.hpp> <boost/container/small_vector.hpp> <boost/container/static_vector.hpp> <boost/intrusive/list.hpp>
    <boost/json/value.hpp> <boost/system/result.hpp> <boost/unordered/unordered_flat_map.hpp> <fmt/format.h>)
set(WHITEWATER_PCH_ASIO any_completion_handler as_tuple awaitable bind_cancellation_slot cancellation_signal co_spawn compose deferred
    io_context ip/tcp post this_coro use_awaitable write)
list(TRANSFORM WHITEWATER_PCH_ASIO REPLACE ".+" "<boost/asio/\\0.hpp>")

# ww_pch(KIND LINK ... HEADERS ...): defines the precompiled header ww_pch_KIND.
function(ww_pch kind)
  cmake_parse_arguments(ARG "" "" "LINK;HEADERS;OPTIONS" ${ARGN})
  add_library(ww_pch_${kind} OBJECT EXCLUDE_FROM_ALL "${CMAKE_SOURCE_DIR}/cmake/precompiled.cpp")
  target_link_libraries(ww_pch_${kind} PRIVATE ww_boost fmt::fmt ${ARG_LINK})
  target_compile_options(ww_pch_${kind} PRIVATE ${ARG_OPTIONS})
  target_precompile_headers(ww_pch_${kind} PRIVATE ${ARG_HEADERS})
endfunction()
ww_pch(plain HEADERS ${WHITEWATER_PCH_STANDARD})
ww_pch(asio HEADERS ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_ASIO})
# Tests are built without optimisation, against optimised libraries: most of their time was the compiler's.
set(WHITEWATER_TEST_OPTIONS -O0 -U_FORTIFY_SOURCE $<$<CONFIG:Release>:-g0>)
set(WHITEWATER_COLD_OPTIONS $<$<CONFIG:Release>:-O1>
  "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:Clang>>:SHELL:-mllvm -inline-threshold=25 -mllvm -inlinehint-threshold=25>")
# Other compilers, and newer versions of clang, refuse a header that was precompiled with another level of optimisation.
set(WHITEWATER_COLD_PCH ww_pch)
if(NOT CMAKE_CXX_COMPILER_ID STREQUAL "Clang" OR CMAKE_CXX_COMPILER_VERSION VERSION_GREATER_EQUAL 20)
  set(WHITEWATER_COLD_PCH ww_pch_cold)
  ww_pch(cold_plain HEADERS ${WHITEWATER_PCH_STANDARD} OPTIONS ${WHITEWATER_COLD_OPTIONS})
  ww_pch(cold_asio HEADERS ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_ASIO} OPTIONS ${WHITEWATER_COLD_OPTIONS})
endif()
# For code that no request of a client waits for. KIND is that of its precompiled header: plain or asio.
function(ww_optimise_less target kind)
  target_compile_options(${target} PRIVATE ${WHITEWATER_COLD_OPTIONS})
  target_precompile_headers(${target} REUSE_FROM ${WHITEWATER_COLD_PCH}_${kind})
endfunction()
function(ww_test_pch)
  ww_pch(test_plain LINK ww_test_main HEADERS ${WHITEWATER_PCH_STANDARD} "\"catch.hpp\"" OPTIONS ${WHITEWATER_TEST_OPTIONS})
  ww_pch(test_asio LINK ww_test_main HEADERS ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_ASIO} "\"catch.hpp\""
    OPTIONS ${WHITEWATER_TEST_OPTIONS})
endfunction()

function(ww_common target)
  target_include_directories(${target} PUBLIC "${CMAKE_SOURCE_DIR}/src")
  target_link_libraries(${target} PUBLIC ww_boost)
  # As in the precompiled header. A target that calls fmt links it itself, so that the others can be linked statically.
  target_compile_definitions(${target} PUBLIC $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
endfunction()

# ww_library(NAME [ASIO] [COLD] SOURCES a.cpp ... LINK ww_base ...)
# ASIO: it has coroutines on the reactor. Without it the library is pure, or blocks.
# COLD: no request of a client waits for this code, so it is optimised less. A unity build compiles all its sources as one.
function(ww_library name)
  cmake_parse_arguments(ARG "ASIO;COLD" "" "SOURCES;LINK" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  ww_common(${name})
  set(kind plain)
  if(ARG_ASIO)
    set(kind asio)
  endif()
  if(ARG_COLD)
    ww_optimise_less(${name} ${kind})
    set_target_properties(${name} PROPERTIES UNITY_BUILD_BATCH_SIZE 0)
  else()
    target_precompile_headers(${name} REUSE_FROM ww_pch_${kind})
  endif()
  target_link_libraries(${name} PUBLIC ${ARG_LINK})
endfunction()

# Makes the source OUTPUT, which defines the std::string_view NAME with the bytes of the file INPUT.
function(ww_embed input name output)
  set(script "${CMAKE_SOURCE_DIR}/cmake/embed_file.cmake")
  add_custom_command(OUTPUT "${output}" DEPENDS "${input}" "${script}" VERBATIM
    COMMAND "${CMAKE_COMMAND}" "-DINPUT=${input}" "-DOUTPUT=${output}" "-DNAME=${name}" -P "${script}")
endfunction()

# Ends a test that hangs. A sanitizer or an emulator makes a test about nine times as slow, so the limit grows with it.
function(ww_time_limit test seconds)
  if(WHITEWATER_SANITIZER OR CMAKE_CROSSCOMPILING)
    math(EXPR seconds "${seconds} * 10")
  endif()
  set_tests_properties(${test} PROPERTIES TIMEOUT ${seconds})
endfunction()

# A Catch2 test executable, one ctest entry.   ww_test(NAME [REACTOR | EACH_REACTOR] SOURCES ... LINK ...)
# With REACTOR it is NAME_epoll or NAME_uring, see WHITEWATER_TEST_REACTOR. With EACH_REACTOR it is linked and run for each.
# Its sources belong to the target NAME_objects. Of an inline function the linker keeps the first copy, which would be the test's
# unoptimised one. So libraries in which a test spends much time are named again after HOT, and come first.
# ./dev test leaves an executable with SECOND_TIER to ./dev check. With SYSTEM_CASES it leaves only the cases with the tag [system], which
# need root or further servers. They get an entry of their own, whose name ends in _system.
function(ww_test name)
  cmake_parse_arguments(ARG "REACTOR;EACH_REACTOR;SECOND_TIER;SYSTEM_CASES" "TIMEOUT" "SOURCES;LINK;HOT" ${ARGN})
  list(TRANSFORM ARG_HOT REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  set(programs ${name})
  set(pch ww_pch_test_asio)
  if(ARG_EACH_REACTOR)
    list(TRANSFORM WHITEWATER_REACTORS PREPEND "${name}_" OUTPUT_VARIABLE programs)
  elseif(ARG_REACTOR)
    set(programs ${name}_${WHITEWATER_TEST_REACTOR})
  else()
    set(pch ww_pch_test_plain)
  endif()
  add_library(${name}_objects OBJECT ${ARG_SOURCES})
  ww_common(${name}_objects)
  target_precompile_headers(${name}_objects REUSE_FROM ${pch})
  target_compile_options(${name}_objects PRIVATE ${WHITEWATER_TEST_OPTIONS})
  target_include_directories(${name}_objects PRIVATE "${CMAKE_SOURCE_DIR}/test")
  target_link_libraries(${name}_objects PUBLIC ww_test_main ww_test_support ${ARG_LINK})
  foreach(program ${programs})
    add_executable(${program} ${ARG_HOT})
    target_link_libraries(${program} PRIVATE ${name}_objects)
    if(program MATCHES "^${name}_(.+)")
      target_link_libraries(${program} PRIVATE ww_test_reactor ww_reactor_${CMAKE_MATCH_1})
    endif()
    if(ARG_SYSTEM_CASES)
      add_test(NAME ${program} COMMAND ${program} "~[system]~[.]")  # with a filter, Catch2 v2 would also run the hidden cases
      add_test(NAME ${program}_system COMMAND ${program} "[system]")
      ww_time_limit(${program}_system ${ARG_TIMEOUT})
      set_tests_properties(${program}_system PROPERTIES LABELS second_tier)
    else()
      add_test(NAME ${program} COMMAND ${program})
    endif()
    ww_time_limit(${program} ${ARG_TIMEOUT})
    if(ARG_SECOND_TIER)
      set_tests_properties(${program} PROPERTIES LABELS second_tier)
    else()
      add_dependencies(first_tier ${program})
    endif()
  endforeach()
endfunction()

# These sources repeat local names of their neighbours, so a unity build compiles each alone.
function(ww_compile_apart)
  set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()

# What several test executables share: builders and environments.   ww_test_library(NAME SOURCES ... LINK ...)
function(ww_test_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  ww_library(${name} SOURCES ${ARG_SOURCES} LINK ${ARG_LINK})
  target_include_directories(${name} PUBLIC "${CMAKE_SOURCE_DIR}/test")
endfunction()

# A google-benchmark executable.              ww_bench(NAME SOURCES ... LINK ...)
function(ww_bench name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  ww_common(${name})
  target_link_libraries(${name} PRIVATE benchmark::benchmark benchmark::benchmark_main ${ARG_LINK})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bench")
endfunction()
