# Formats, planner and recovery: pure, and what the simulator runs.
ww_library(ww_log
  SOURCES batch_index.cpp buffer_pool.cpp format.cpp meta.cpp planner.cpp planner_write.cpp recovery.cpp strategy_fsm.cpp
  LINK ww_base)
ww_library(ww_etcd_data SOURCES etcd_data.cpp LINK ww_log)
# What touches the kernel: files, executors, the facade. No Asio: the loop polls an eventfd.
ww_library(ww_log_io
  SOURCES data_dir.cpp executor.cpp probe.cpp raft_log.cpp raft_log_open.cpp segment_files.cpp segment_grower.cpp
          thread_executor.cpp uring_executor.cpp volume.cpp filesystem.cpp log_reader.cpp
  LINK ww_etcd_data ww_log PkgConfig::LIBURING Threads::Threads)
