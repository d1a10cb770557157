// The actions that LeaderFsm asks LeaderLoop to run, one at a time, and their results. All of them are plain values.
#pragma once

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "standby/forwarded_calls.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

// A standby polls the cluster that it replicates less often if that cluster has many leases, because listing them is
// expensive. Each lease adds this much time to the poll interval.
inline constexpr base::Duration poll_time_per_lease = base::microseconds(50);

namespace action {

// Waits until the time `until`. The wait ends earlier if an operator's request arrives, if the store reaches
// `revision`, or if the watch that replicates the source cluster's keys ends.
struct Wait {
  base::Instant until;
  kv::Revision revision = INT64_MAX;
};
// Waits until every entry that this leader or an earlier one has proposed is either applied on this member or will
// never be applied.
struct Settle {};
// Proposes the commands one by one, each after the previous one is applied. A command is appended to the log by this
// leader or not at all. The action stops at the first command that is refused.
struct Propose {
  Commands commands;
};

// Starts the watch through which the standby replicates all keys of its source cluster. The watch keeps running while
// LeaderFsm issues further actions, until it fails (LeaderFsm::on_watch_end()) or StopWatch stops it.
struct StartWatch {};
struct StopWatch {};

// Polls the cluster that the standby replicates for its revision, alarms, compaction revision, leases and users. The
// result is a SourceView.
struct Look {
  kv::Revision compacted = -1;  // The revision up to which the standby's own store is compacted.
  // Whether to list the source cluster's users even if it runs etcd 3.4, where that is expensive.
  bool is_thorough = false;
};
// Checks whether the standby's source cluster is still fenced against writes, that is, whether it has the CORRUPT alarm
// with this `id`. The result is a FenceView.
struct LookAtFence {
  std::uint64_t id = 0;
  bool lists_leases = false;
  // Whether to also attempt a write, to confirm that the CORRUPT alarm makes the source cluster refuse it. This applies
  // only to etcd 3.4 and 3.5, which can list that alarm and still accept writes.
  bool tries_write = false;
};
struct AskLeases {
  static constexpr std::size_t ids_max = 1024;

  std::vector<kv::LeaseId> ids;

  [[nodiscard]] static AskLeases take_from(std::vector<kv::LeaseId>& all) {
    AskLeases ask{{all.end() - static_cast<std::ptrdiff_t>(std::min(all.size(), ids_max)), all.end()}};
    all.resize(all.size() - ask.ids.size());
    return ask;
  }
};
// Downloads a snapshot of the cluster that the standby replicates, and proposes the commands that load it into the
// standby's store (see plan_load()).
struct Load {
  kv::SourceMark mark;
  std::string reason;
};
// Reads the users and roles of the cluster that the standby replicates. It downloads a snapshot to do so, because no
// other API exposes the password hashes. The result is a FetchedUsers.
struct FetchUsers {};
// Stops all writes at the cluster that the standby replicates. It raises the CORRUPT alarm there, and confirms that a
// write is now refused.
struct Fence {
  std::uint64_t id = 0;
};
struct LiftFence {
  std::uint64_t id = 0;
};
// Asks every member of the standby which client writes and lease renewals it has forwarded to the standby's source
// cluster. The result contains the answers of the members that respond.
struct AskMembers {
  ForwardedQuestion question;
};

}  // namespace action

using Action = std::variant<action::Wait, action::Settle, action::Propose, action::StartWatch, action::StopWatch,
                            action::Look, action::LookAtFence, action::AskLeases, action::Load, action::FetchUsers,
                            action::Fence, action::LiftFence, action::AskMembers>;

// The slow queries that a standby's leader runs in the background, one at a time. Each concerns the source cluster that
// the standby replicates:
// - `survey` asks every member of the standby whether it can reach the source.
// - `scrape` reads the metrics of every member of the source.
// - `audit` compares the key hashes of the source's members with each other, and the source's limits with the
//   standby's.
enum class Inquiry : std::uint8_t { none, survey, scrape, audit };

struct FetchedUsers {
  backup::Tables tables;
  std::string token_key;  // A new random secret for signing auth tokens.
};
using ActionResult = Answer<std::variant<std::monostate, SourceView, FenceView, std::vector<LeaseTime>, FetchedUsers,
                                         std::vector<ForwardedAnswer>>>;

}  // namespace whitewater::standby
