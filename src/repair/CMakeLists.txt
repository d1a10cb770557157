# Mending from other members, and comparing with them. Pure: the simulator runs all of it.
ww_library(ww_repair COLD
  SOURCES comparison_fsm.cpp damaged_start.cpp donor.cpp log_repair_fsm.cpp messages.cpp pass.cpp repair_fsm.cpp salvage.cpp
          store_copy.cpp store_repair_fsm.cpp surveys.cpp table_changes.cpp
  LINK ww_replica)
