# Pure: etcd's snapshot file, increments, and the store that a restore makes of them.
ww_library(ww_backup
  SOURCES bolt_format.cpp bolt_reader.cpp bolt_writer.cpp catalog.cpp chain.cpp choice.cpp etcd_records.cpp etcd_wal.cpp history.cpp increment.cpp
          restore.cpp restore_receiver.cpp snapshot_export.cpp snapshot_file.cpp timeline.cpp
  LINK fmt::fmt ww_sha256 ww_kv)
ww_library(ww_backup_io SOURCES backup_folder.cpp etcd_directory.cpp files.cpp LINK ww_backup ww_json)
