ww_library(ww_core_types SOURCES acknowledged.cpp lineage.cpp types.cpp membership.cpp LINK ww_base fmt::fmt)
ww_library(ww_core
  SOURCES candidate.cpp damaged_store.cpp failover.cpp follower.cpp forks.cpp invariants.cpp leader.cpp log_ends.cpp log_view.cpp
          missing_entries.cpp node.cpp progress.cpp promises.cpp quorum.cpp read_index.cpp room.cpp
  LINK ww_core_types)
