// MembershipHistory records the membership changes that this member has applied, each with its time and reason. It
// keeps them as JSON lines in a file of limited size in the data directory, for `whitewater membership history` and for
// operators. Correctness does not depend on the file, so a lost or unreadable line is skipped. Membership owns this
// class and uses it on the reactor thread.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "replica/replica.hpp"
#include "status/membership_event.hpp"

namespace whitewater::cluster {

using status::MembershipEvent;

// Returns one event for each member that differs between the two configurations, ordered by id, with the removals last.
// A joint configuration is treated as the configuration that it leads to.
[[nodiscard]] std::vector<MembershipEvent> changes_between(const core::Configuration& before,
                                                           const core::Configuration& after);

class MembershipHistory {
 public:
  // A task that writes to the history file. It captures its data by value, so it may run later and on another thread.
  using Write = std::function<void()>;
  // A Writer is an executor for Write tasks. It must run them one at a time, in the order of submission.
  using Writer = std::function<void(Write)>;

  // Loads the history from the file at `path`. With an empty path, the history is kept in memory only. The default `writer` writes
  // synchronously on the caller's thread.
  explicit MembershipHistory(std::string path, Writer writer = [](const Write& write) { write(); });

  // Sets the configuration with which the next change is compared. Call it with the store's configuration at startup
  // and after a snapshot was installed.
  void on_base(core::Configuration configuration) { last_ = std::move(configuration); }
  // Records an applied configuration and returns the new events. It returns none for a joint configuration, whose
  // changes are recorded when the cluster leaves it. It also returns none for an entry that is applied again after a
  // restart.
  std::vector<MembershipEvent> on_configuration(const replica::AppliedConfiguration& applied,
                                                std::int64_t unix_seconds);

  // Returns the Unix time in seconds at which member `id` was last demoted or joined as a learner. Returns 0 if the
  // history has no such event.
  [[nodiscard]] std::int64_t without_vote_since(std::uint64_t id) const;
  // Returns the lowest pod ordinal among the members that are named `<stem>-<ordinal>`, or nullopt if there is none. It
  // considers the current members and all members that appear in the recorded membership changes.
  [[nodiscard]] std::optional<std::uint32_t> lowest_ordinal(std::string_view stem) const;
  // Returns the recorded events, oldest first. There are at most history_events_max.
  [[nodiscard]] const std::deque<MembershipEvent>& events() const { return events_; }

 private:
  void append(const MembershipEvent& event);
  void rewrite();

  std::string path_;
  Writer writer_;
  core::Configuration last_;
  std::deque<MembershipEvent> events_;
  std::size_t lines_in_file_ = 0;
  std::uint64_t last_index_ = 0;
};

inline constexpr std::size_t history_events_max = 1000;
inline constexpr std::size_t history_file_bytes_max = 4UL << 20;

}  // namespace whitewater::cluster
