# Profile-guided optimisation of a release build. release.profdata holds how often the hot functions took their branches under
# the loads of ./dev bench; tools/record_profile makes it. A function that it lacks, or that has changed since, gets no advice.
set(WHITEWATER_PROFILE use CACHE STRING "use: optimise by cmake/release.profdata; record: instrument for it; off")
# Requests pass through these folders of src. It makes code a quarter larger, so the others go without.
set(WHITEWATER_PROFILED_FOLDERS base core log kv replica net api watch service gateway runtime)

set(profile_file "${CMAKE_CURRENT_LIST_DIR}/release.profdata")
# Without it the names of local functions would hold the path of the build folder.
set(profile_names "SHELL:-mllvm -static-func-full-module-prefix=false")
set(WHITEWATER_PROFILE_OPTIONS "")
if(WHITEWATER_PROFILE STREQUAL "record")
  set(WHITEWATER_PROFILE_OPTIONS "-fprofile-generate=${CMAKE_BINARY_DIR}/profiles" ${profile_names})
  add_link_options(-fprofile-generate)
elseif(WHITEWATER_PROFILE STREQUAL "use" AND CMAKE_BUILD_TYPE STREQUAL "Release" AND
       CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION MATCHES "^19\\.")
  # The copy is named by its content, so that a new profile changes the commands and their sources are compiled again.
  file(MD5 "${profile_file}" profile_sum)
  configure_file("${profile_file}" "${CMAKE_BINARY_DIR}/${profile_sum}.profdata" COPYONLY)
  set(WHITEWATER_PROFILE_OPTIONS "-fprofile-use=${CMAKE_BINARY_DIR}/${profile_sum}.profdata" ${profile_names}
    -Wno-backend-plugin -Wno-profile-instr-out-of-date -Wno-profile-instr-unprofiled)
  # A member wakes with cold caches for each request. So the code that runs lies together, apart from its rare branches.
  if(WHITEWATER_HAS_LLD AND CMAKE_SYSTEM_PROCESSOR STREQUAL "x86_64")
    list(APPEND WHITEWATER_PROFILE_OPTIONS -fsplit-machine-functions -fno-plt)
    add_link_options("LINKER:-z,keep-text-section-prefix")
  endif()
endif()
