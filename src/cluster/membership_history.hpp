// MembershipHistory: what changed in the membership, when and why, as this member has applied it: a bounded file of
// JSON lines in the data directory, for `whitewater membership history` and for people. Owned by Membership; reactor
// thread. Nothing depends on it: a line that was lost or cannot be read is left out.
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

// What is different, member by member, in the order of ids; a joint configuration counts as what it will end in.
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

  // The configuration that the store held when this process began or a snapshot brought.
  void on_base(core::Configuration configuration) { last_ = std::move(configuration); }
  // Returns what is new; nothing for a joint configuration, whose changes count once it is left, and for entries that
  // are applied again after a restart.
  std::vector<MembershipEvent> on_configuration(const replica::AppliedConfiguration& applied,
                                                std::int64_t unix_seconds);

  // When this member lost its vote, or joined without one, in seconds since 1970; 0: no event tells.
  [[nodiscard]] std::int64_t without_vote_since(std::uint64_t id) const;
  // The lowest ordinal of all members that ever had this stem; nothing: none had an ordinal.
  [[nodiscard]] std::optional<std::uint32_t> lowest_ordinal(std::string_view stem) const;
  // Oldest first, at most history_events_max.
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
