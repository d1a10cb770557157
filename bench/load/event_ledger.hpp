// EventLedger: compares what each watcher has received with the writes that were acknowledged. An event may come before
// its write's answer, and a load may last for hours, so it keeps no list: a watcher has all events when its revisions
// ascend, and their number and their sum are those of the writes. Nobody else may write below the prefix. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "load/statistics.hpp"

namespace whitewater::bench {

class EventLedger {
 public:
  // The watchers take the prefixes in turn. Each is owed only the writes below its own.
  explicit EventLedger(std::size_t watchers, std::size_t prefixes = 1) : watchers_(watchers), written_(prefixes) {}

  [[nodiscard]] std::size_t prefix_of(std::size_t watcher) const { return watcher % written_.size(); }
  void on_written(std::int64_t revision, std::size_t prefix = 0) { written_.at(prefix).add(revision); }
  void on_response(std::size_t watcher, std::string_view watch_response);
  void on_error(std::string_view text);  // of a watcher or its connection: its events will not come

  [[nodiscard]] bool are_all_created() const { return created_count_ == watchers_.size(); }
  [[nodiscard]] std::uint64_t lag() const;  // acknowledged writes that the slowest watcher has not seen
  [[nodiscard]] const std::string& error() const { return error_; }
  [[nodiscard]] WatchResult result() const;  // without its time

 private:
  struct Tally {
    std::uint64_t count = 0;
    std::uint64_t sum = 0;  // it may wrap
    void add(std::int64_t revision) {
      ++count;
      sum += static_cast<std::uint64_t>(revision);
    }
  };
  struct Watcher {
    Tally seen;
    std::int64_t last_revision = 0;
    bool is_disordered = false;
  };

  std::vector<Watcher> watchers_;
  std::vector<Tally> written_;  // by prefix
  std::size_t created_count_ = 0;
  std::uint64_t response_count_ = 0;  // that held events
  std::uint64_t event_bytes_ = 0;
  std::string error_;
};

}  // namespace whitewater::bench
