find_package(Catch2 REQUIRED)
add_library(ww_test_main STATIC catch_main.cpp)
target_include_directories(ww_test_main PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")
target_link_libraries(ww_test_main PUBLIC Catch2::Catch2)
target_compile_options(ww_test_main PRIVATE ${WHITEWATER_COLD_OPTIONS})
if(Catch2_VERSION VERSION_GREATER_EQUAL 3)
  target_compile_definitions(ww_test_main PUBLIC WHITEWATER_CATCH2_V3)
endif()
ww_test_pch()
# What ./dev test runs. The ctest entries that it leaves to ./dev check have the label second_tier.
add_custom_target(first_tier)
add_dependencies(first_tier product ww_linearizability ww_sim ww_test_api_server)
# What tests of many folders use. Every test is linked with it, and names the libraries of src itself.
ww_test_library(ww_test_support SOURCES core/describe.cpp kv/memory_backend.cpp)
target_link_libraries(ww_test_support PRIVATE fmt::fmt ww_kv)

# Linked as an object into every test on a reactor, because it replaces a weak function of ww_test_main.
add_library(ww_test_reactor OBJECT net/test_reactor.cpp)
ww_common(ww_test_reactor)
ww_optimise_less(ww_test_reactor asio)
target_include_directories(ww_test_reactor PUBLIC "${CMAKE_CURRENT_SOURCE_DIR}")

foreach(folder ${WHITEWATER_FOLDERS} sim load golden)
  if(EXISTS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/CMakeLists.txt")
    add_subdirectory(${folder})
  endif()
endforeach()
