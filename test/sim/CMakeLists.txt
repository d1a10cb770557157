# The simulator: everything pure, no Asio target anywhere. If this links, the layering is right.

# Judges the histories of clients, in the simulator and, as a program, in the tests with real processes.
ww_test_library(ww_history SOURCES json_history.cpp linearizability.cpp real_time_check.cpp LINK ww_base ww_json)
add_executable(ww_linearizability linearizability_main.cpp)
target_link_libraries(ww_linearizability PRIVATE ww_history CLI11::CLI11)
target_compile_options(ww_linearizability PRIVATE ${WHITEWATER_COLD_OPTIONS})
set_target_properties(ww_linearizability PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")
# Static, so that it runs in the load pod of the Kubernetes tests, whose Debian may be another. Sanitizers need the shared libraries.
# Some distributions install no static libraries.
check_linker_flag(CXX -static WHITEWATER_CAN_LINK_STATICALLY)
if(WHITEWATER_CAN_LINK_STATICALLY AND NOT WHITEWATER_SANITIZER)
  target_link_options(ww_linearizability PRIVATE -static -Wno-unused-command-line-argument)  # -static overrides -pie
endif()

ww_test_library(ww_sim_lib
  SOURCES access_model.cpp administrator.cpp amnesia.cpp bit_rot.cpp bootstrap_phase.cpp client.cpp cluster.cpp cluster_checker.cpp gate.cpp
          lease_holders.cpp lease_trial.cpp majority_trial.cpp member.cpp member_damage.cpp member_log.cpp member_repair.cpp nemesis.cpp network.cpp
          options.cpp promise.cpp quorum_overlap.cpp quota_model.cpp revision_check.cpp shrink.cpp snapshot_transfers.cpp watchers.cpp
  LINK ww_history ww_test_support ww_cluster ww_log ww_net ww_repair ww_watch fmt::fmt)

set(generated "${CMAKE_CURRENT_BINARY_DIR}/generated")
add_custom_target(ww_git_hash
  COMMAND "${CMAKE_COMMAND}" -DSOURCE=${CMAKE_SOURCE_DIR} -DOUTPUT=${generated}/sim/git_hash.hpp
          -P "${CMAKE_CURRENT_SOURCE_DIR}/git_hash.cmake"
  BYPRODUCTS "${generated}/sim/git_hash.hpp" COMMENT "")
add_executable(ww_sim child_run.cpp main.cpp)
ww_common(ww_sim)
add_dependencies(ww_sim ww_git_hash)
target_include_directories(ww_sim PRIVATE "${generated}")
target_link_libraries(ww_sim PRIVATE ww_sim_lib CLI11::CLI11)
if(NOT WHITEWATER_SANITIZER)  # the sanitizers have an allocator of their own
  target_link_libraries(ww_sim PRIVATE ww_jemalloc)
endif()
target_compile_options(ww_sim PRIVATE ${WHITEWATER_COLD_OPTIONS})
set_target_properties(ww_sim PROPERTIES RUNTIME_OUTPUT_DIRECTORY "${CMAKE_BINARY_DIR}/bin")

ww_test(test_sim_unit TIMEOUT 600
  SOURCES bit_rot_test.cpp json_history_test.cpp linearizability_test.cpp quorum_overlap_test.cpp revision_check_test.cpp shrink_test.cpp sim_test.cpp
  LINK ww_sim_lib)
ww_test(test_sim_standby TIMEOUT 600 SOURCES standby/clients.cpp standby/leader.cpp standby/members.cpp standby/standby_test.cpp standby/world.cpp
  LINK ww_replica ww_standby HOT ww_core ww_kv ww_log ww_replica)

# The entries NAME_1, NAME_101 and so on, of 100 seeds each, so that ctest can spread them over the processors.
function(ww_seeds name count)
  foreach(start RANGE 1 ${count} 100)
    add_test(NAME ${name}_${start} COMMAND ww_sim --start ${start} --seeds 100 --jobs 1 ${ARGN})
    ww_time_limit(${name}_${start} 300)
    set_tests_properties(${name}_${start} PROPERTIES LABELS "seeds;second_tier")
  endforeach()
endfunction()
ww_seeds(test_sim_seeds 2000)
set_tests_properties(test_sim_seeds_1 PROPERTIES LABELS seeds)
# Empty members that found their cluster, told how many they are or not, and the same checks of every write.
ww_seeds(test_sim_bootstrap_1 200 --set bootstrap=1)
ww_seeds(test_sim_bootstrap_2 200 --set bootstrap=2)
# The same behind one DNS name, with an autopilot that follows the members' addresses.
ww_seeds(test_sim_bootstrap_anonymous 200 --set bootstrap=1 --set anonymous=1)
