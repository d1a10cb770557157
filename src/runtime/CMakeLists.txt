# Which folder holds the store.
ww_library(ww_store_slots SOURCES store_slots.cpp LINK ww_log_io ww_whole_file)
ww_library(ww_whole_file SOURCES whole_file.cpp LINK ww_base)
# A new log in the place of the old one.
ww_library(ww_log_rewrite SOURCES log_rewrite.cpp LINK ww_log_io ww_whole_file)
# A data directory that a restore fills.
ww_library(ww_restored_data SOURCES restored_data.cpp LINK ww_backup_io ww_kv_rocksdb ww_store_slots ww_whole_file)

# The version and the commit. The generated file includes nothing, so it takes neither the precompiled header nor a unity build.
set(version_source "${CMAKE_CURRENT_BINARY_DIR}/version_and_commit.cpp")
add_custom_command(OUTPUT "${version_source}" DEPFILE "${version_source}.d" COMMENT "Reading the commit" VERBATIM
  COMMAND "${CMAKE_COMMAND}" "-DSOURCE_DIR=${CMAKE_SOURCE_DIR}" "-DVERSION=${PROJECT_VERSION}" "-DOUTPUT=${version_source}"
          -P "${CMAKE_SOURCE_DIR}/cmake/write_version.cmake")
set_source_files_properties("${version_source}" PROPERTIES SKIP_PRECOMPILE_HEADERS ON SKIP_UNITY_BUILD_INCLUSION ON)
ww_library(ww_version COLD SOURCES version.cpp "${version_source}" LINK ww_base)

# The running replica: the loop around it, its links to the others, and what it keeps on disk.
ww_library(ww_runtime ASIO
  SOURCES copied_cluster.cpp copied_data.cpp identity.cpp member_notes.cpp peers.cpp repair_notes.cpp replica_loop.cpp
          replica_loop_requests.cpp snapshots.cpp store_exchange.cpp
  LINK ww_founding ww_json ww_kv_rocksdb ww_log_io ww_log_rewrite ww_options ww_replica ww_restored_data ww_store_slots ww_discovery_io ww_service)
