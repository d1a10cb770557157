# What `history`, `diff` and `undo` do. The first library is pure; the second one asks the cluster.
ww_library(ww_undo
  SOURCES backup_source.cpp bursts.cpp difference.cpp plan.cpp plan_file.cpp point.cpp selection.cpp unified_diff.cpp
  LINK ww_backup ww_option_values)
ww_library(ww_undo_io COLD
  SOURCES cluster.cpp cluster_changes.cpp cluster_state.cpp obstacles.cpp sources.cpp writer.cpp
  LINK ww_undo ww_client)
