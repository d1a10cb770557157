# One CMake target per layer, and where a layer touches Asio one per reactor: NAME_uring and NAME_epoll, the same sources
# compiled against each of Asio's backends.
set(WHITEWATER_REACTORS "uring;epoll" CACHE STRING "Reactors to build: uring, epoll or both")
set(WHITEWATER_uring_DEFINITIONS BOOST_ASIO_HAS_IO_URING=1 BOOST_ASIO_DISABLE_EPOLL=1)
set(WHITEWATER_epoll_DEFINITIONS "")
# For tests whose result does not depend on the backend: epoll where it is built, since every machine allows it.
set(WHITEWATER_TEST_REACTOR uring)
if("epoll" IN_LIST WHITEWATER_REACTORS)
  set(WHITEWATER_TEST_REACTOR epoll)
endif()

# Precompiled headers: one per set of flags, shared by all targets with these flags; a third of a clean build's time. They hold
# nothing of our own, so that a changed header rebuilds only who includes it. All targets define the same macros for them.
# The preset `dev` builds without them, which shows a source that does not include what it uses.
set(WHITEWATER_PCH_STANDARD <algorithm> <array> <chrono> <cstdint> <deque> <functional> <map> <memory> <optional> <set> <span>
    <string> <string_view> <utility> <variant> <vector> <boost/system/result.hpp> <fmt/format.h>)
set(WHITEWATER_PCH_REACTOR <boost/asio.hpp> <boost/beast/http/basic_parser.hpp>)

# ww_pch(KIND LINK ... HEADERS ...): defines the precompiled header ww_pch_KIND.
function(ww_pch kind)
  cmake_parse_arguments(ARG "" "" "LINK;HEADERS;DEFINITIONS;OPTIONS" ${ARGN})
  add_library(ww_pch_${kind} OBJECT EXCLUDE_FROM_ALL "${CMAKE_SOURCE_DIR}/cmake/precompiled.cpp")
  target_link_libraries(ww_pch_${kind} PRIVATE ww_boost fmt::fmt ${ARG_LINK})
  target_compile_definitions(ww_pch_${kind} PRIVATE ${ARG_DEFINITIONS})
  target_compile_options(ww_pch_${kind} PRIVATE ${ARG_OPTIONS})
  target_precompile_headers(ww_pch_${kind} PRIVATE ${ARG_HEADERS})
endfunction()
ww_pch(plain HEADERS ${WHITEWATER_PCH_STANDARD})
foreach(reactor ${WHITEWATER_REACTORS})
  ww_pch(${reactor} HEADERS ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_REACTOR}
    DEFINITIONS ${WHITEWATER_${reactor}_DEFINITIONS})
endforeach()
# Tests are built without optimisation, against optimised libraries: most of their time was the compiler's.
set(WHITEWATER_TEST_OPTIONS $<$<CONFIG:Release>:-O0>)
function(ww_test_pch)
  ww_pch(test_plain LINK ww_test_main HEADERS ${WHITEWATER_PCH_STANDARD} "\"catch.hpp\"" OPTIONS ${WHITEWATER_TEST_OPTIONS})
  foreach(reactor ${WHITEWATER_REACTORS})
    ww_pch(test_${reactor} LINK ww_test_main HEADERS ${WHITEWATER_PCH_STANDARD} ${WHITEWATER_PCH_REACTOR} "\"catch.hpp\""
      DEFINITIONS ${WHITEWATER_${reactor}_DEFINITIONS} OPTIONS ${WHITEWATER_TEST_OPTIONS})
  endforeach()
endfunction()

function(ww_common target)
  target_include_directories(${target} PUBLIC "${CMAKE_SOURCE_DIR}/src")
  target_link_libraries(${target} PUBLIC ww_boost)
  # As in the precompiled header. A target that calls fmt links it itself, so that the others can be linked statically.
  target_compile_definitions(${target} PUBLIC $<TARGET_PROPERTY:fmt::fmt,INTERFACE_COMPILE_DEFINITIONS>)
endfunction()

# A pure library: no Asio.            ww_library(NAME [COLD] SOURCES a.cpp ... LINK ww_base ...)
# COLD: no request of a client waits for this code, so it is optimised less. It is then smaller and compiles faster.
function(ww_library name)
  cmake_parse_arguments(ARG "COLD" "" "SOURCES;LINK" ${ARGN})
  add_library(${name} STATIC ${ARG_SOURCES})
  ww_common(${name})
  if(ARG_COLD)
    target_compile_options(${name} PRIVATE $<$<CONFIG:Release>:-O1>
      "$<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:Clang>>:SHELL:-mllvm -inline-threshold=25 -mllvm -inlinehint-threshold=25>")
  endif()
  target_precompile_headers(${name} REUSE_FROM ww_pch_plain)
  target_link_libraries(${name} PUBLIC ${ARG_LINK})
endfunction()

# Makes the source OUTPUT, which defines the std::string_view NAME with the bytes of the file INPUT.
function(ww_embed input name output)
  set(script "${CMAKE_SOURCE_DIR}/cmake/embed_file.cmake")
  add_custom_command(OUTPUT "${output}" DEPENDS "${input}" "${script}" VERBATIM
    COMMAND "${CMAKE_COMMAND}" "-DINPUT=${input}" "-DOUTPUT=${output}" "-DNAME=${name}" -P "${script}")
endfunction()

# A library on the reactor. LINK names targets as they are, REACTOR_LINK targets that exist per reactor.
function(ww_reactor_library name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK;REACTOR_LINK" ${ARGN})
  foreach(reactor ${WHITEWATER_REACTORS})
    add_library(${name}_${reactor} STATIC ${ARG_SOURCES})
    ww_common(${name}_${reactor})
    target_precompile_headers(${name}_${reactor} REUSE_FROM ww_pch_${reactor})
    target_compile_definitions(${name}_${reactor} PUBLIC ${WHITEWATER_${reactor}_DEFINITIONS})
    list(TRANSFORM ARG_REACTOR_LINK APPEND "_${reactor}" OUTPUT_VARIABLE reactor_link)
    target_link_libraries(${name}_${reactor} PUBLIC ${ARG_LINK} ${reactor_link} PkgConfig::LIBURING Threads::Threads)
  endforeach()
endfunction()

# An executable on the reactor: NAME for io_uring and NAME-epoll for epoll, whichever are built.
function(ww_reactor_executable name)
  cmake_parse_arguments(ARG "" "" "SOURCES;LINK;REACTOR_LINK" ${ARGN})
  foreach(reactor ${WHITEWATER_REACTORS})
    set(target ${name})
    if(reactor STREQUAL "epoll")
      set(target ${name}-epoll)
    endif()
    add_executable(${target} ${ARG_SOURCES})
    ww_common(${target})
    target_precompile_headers(${target} REUSE_FROM ww_pch_${reactor})
    target_compile_definitions(${target} PRIVATE ${WHITEWATER_${reactor}_DEFINITIONS})
    list(TRANSFORM ARG_REACTOR_LINK APPEND "_${reactor}" OUTPUT_VARIABLE reactor_link)
    target_link_libraries(${target} PRIVATE ${ARG_LINK} ${reactor_link} PkgConfig::LIBURING Threads::Threads)
    set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
  endforeach()
endfunction()

# A Catch2 test executable, one ctest entry.   ww_test(NAME [EACH_REACTOR] SOURCES ... LINK ... [REACTOR_LINK ...])
# With REACTOR_LINK it is NAME_epoll or NAME_uring, see WHITEWATER_TEST_REACTOR; with EACH_REACTOR it is built and run for each.
function(ww_test name)
  cmake_parse_arguments(ARG "EACH_REACTOR" "TIMEOUT" "SOURCES;LINK;REACTOR_LINK" ${ARGN})
  if(NOT ARG_TIMEOUT)
    set(ARG_TIMEOUT 120)
  endif()
  set(variants plain)
  if(ARG_EACH_REACTOR)
    set(variants ${WHITEWATER_REACTORS})
  elseif(ARG_REACTOR_LINK)
    set(variants ${WHITEWATER_TEST_REACTOR})
  endif()
  foreach(variant ${variants})
    set(target ${name})
    set(reactor_link "")
    if(NOT variant STREQUAL "plain")
      set(target ${name}_${variant})
      list(TRANSFORM ARG_REACTOR_LINK APPEND "_${variant}" OUTPUT_VARIABLE reactor_link)
    endif()
    add_executable(${target} ${ARG_SOURCES})
    ww_common(${target})
    target_precompile_headers(${target} REUSE_FROM ww_pch_test_${variant})
    target_compile_options(${target} PRIVATE ${WHITEWATER_TEST_OPTIONS})
    target_include_directories(${target} PRIVATE "${CMAKE_SOURCE_DIR}/test")
    target_link_libraries(${target} PRIVATE ww_test_main ww_test_support ${ARG_LINK} ${reactor_link})
    add_test(NAME ${target} COMMAND ${target})
    set_tests_properties(${target} PROPERTIES TIMEOUT ${ARG_TIMEOUT})
  endforeach()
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
