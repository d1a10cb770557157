# What `history`, `diff`, `undo`, `export` and `import` do. The first library is pure; the second one asks the cluster.
ww_library(ww_undo
  SOURCES backup_source.cpp bursts.cpp difference.cpp key_file.cpp plan.cpp plan_file.cpp point.cpp revert.cpp selection.cpp
          unified_diff.cpp
  LINK ww_api ww_backup ww_option_values PkgConfig::YAML_CPP)
ww_library(ww_undo_io COLD
  SOURCES cluster.cpp cluster_changes.cpp cluster_state.cpp obstacles.cpp sources.cpp writer.cpp
  LINK ww_undo ww_client)
