ww_library(ww_replica SOURCES auto_compactor.cpp compaction_pace.cpp image_pace.cpp lease_clock.cpp lessor.cpp log_start.cpp member_fsm.cpp pending.cpp replica.cpp LINK ww_core ww_kv ww_log)
