# Formats, planner, recovery and salvage: pure, and what the simulator runs.
ww_library(ww_log
  SOURCES batch_index.cpp block_reader.cpp buffer_pool.cpp format.cpp meta.cpp planner.cpp planner_damage.cpp planner_overflow.cpp planner_write.cpp
          recovery.cpp salvage.cpp salvage_end.cpp salvage_survey.cpp segment_check.cpp spare_damage.cpp strategy_fsm.cpp
  LINK ww_base)
ww_library(ww_etcd_data SOURCES etcd_data.cpp LINK ww_log)
# What touches the kernel: files, executors, the facade. No Asio: the loop polls an eventfd.
ww_library(ww_log_io
  SOURCES data_dir.cpp executor.cpp probe.cpp raft_log.cpp raft_log_open.cpp segment_files.cpp segment_grower.cpp
          thread_executor.cpp uring_executor.cpp volume.cpp filesystem.cpp log_reader.cpp new_log.cpp raft_log_damage.cpp
          segment_file_check.cpp
  LINK ww_etcd_data ww_log PkgConfig::LIBURING Threads::Threads)
