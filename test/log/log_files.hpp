// What the tests of damaged log files share: a log with large entries, and ways to damage and compare its folder.
#pragma once

#include <filesystem>
#include <fstream>
#include <map>
#include <sstream>

#include "log/io_helpers.hpp"
#include "log/log_rig.hpp"
#include "log/raft_log.hpp"

namespace whitewater::log {

inline constexpr core::HardState filed_vote{Term(3), NodeId(7)};

inline LogOptions small_log_in(const std::string& dir, Strategy strategy = Strategy::thread) {
  LogOptions options;
  options.dir = dir + "/log";
  options.segment_bytes = log_segment_bytes_min;
  options.initial_segments = 4;
  options.budget_bytes = 4ULL * log_segment_bytes_min;
  options.strategy = strategy;
  options.direct_io = strategy != Strategy::buffered;
  options.growth_retry_interval = base::milliseconds(10);
  options.node = NodeId(42);
  return options;
}

// False after 20 s. Reads that finish meanwhile are added to `reads`.
template <class Condition>
bool run_until(RaftLog& log, Condition holds, std::vector<FinishedRead>* reads = nullptr) {
  LogEvents events;
  for (int turns = 0; turns < 2000 && !holds();) {
    pollfd waiting{log.completion_fd(), POLLIN, 0};
    if (::poll(&waiting, 1, 10) != 1) {
      ++turns;
      log.look_for_space();
    }
    log.poll(events);
    if (reads != nullptr) reads->insert(reads->end(), events.reads.begin(), events.reads.end());
  }
  return holds();
}

// Each is a batch, and 20 fill a segment.
inline core::Entry large_entry(std::uint64_t index) {
  return make_entry(index, 3, std::string(200'000, static_cast<char>('a' + index % 26)));
}
inline bool append_large(RaftLog& log, std::uint64_t first, std::uint64_t last) {
  for (std::uint64_t i = first; i <= last; ++i) log.append({i, filed_vote, {large_entry(i)}, {}});
  return run_until(log, [&] { return log.planner().durable_token() == last; });
}

inline void overwrite(const std::string& path, std::uint32_t offset_bytes) {
  std::fstream(path).seekp(offset_bytes) << "damage";
}

inline std::map<std::string, std::size_t> hashes_of_files(const std::string& dir) {
  std::map<std::string, std::size_t> hashes;
  for (const auto& item : std::filesystem::recursive_directory_iterator(dir)) {
    std::ostringstream bytes;
    if (item.is_regular_file()) bytes << std::ifstream(item.path()).rdbuf();
    hashes[item.path()] = std::hash<std::string>()(bytes.str());
  }
  return hashes;
}

}  // namespace whitewater::log
