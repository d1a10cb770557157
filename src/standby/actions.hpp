// The actions that LeaderFsm asks LeaderLoop to run, one at a time, and their results. All of them are plain values.
#pragma once

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "standby/forwarded_calls.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

// The time that each lease adds to the interval between two polls of the source. Listing many leases is expensive for
// the source.
inline constexpr base::Duration poll_time_per_lease = base::microseconds(50);

namespace action {

// Waits until the time `until`. The wait may end earlier. It does so when the watch of the source ends, when an
// operator's request arrives, or when the store reaches `revision`.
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

// Starts the watch of the source's keys. The watch and its FollowFsm run concurrently with the other actions, until the
// watch ends (LeaderFsm::on_watch_end()) or StopWatch stops it.
struct StartWatch {};
struct StopWatch {};

// Polls the source for its revision, alarms, compaction, leases and users. The result is a SourceView.
struct Look {
  kv::Revision compacted = -1;  // The revision up to which the standby's own store is compacted.
  // If false, the poll may skip the users of a source at which listing them is expensive (etcd 3.4).
  bool is_thorough = false;
};
// Checks whether the source is still fenced, that is, whether it has the CORRUPT alarm with this `id`. The result is a
// FenceView.
struct LookAtFence {
  std::uint64_t id = 0;
  bool lists_leases = false;
  // Whether to test the fence with a write as well. This applies only to etcd versions that can list the alarm and
  // still accept writes.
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
// Downloads a snapshot of the source, and proposes the commands that plan_load() derives from it.
struct Load {
  kv::SourceMark mark;
  std::string reason;
};
// Downloads a snapshot of the source to read its users and roles, because no other API shows the passwords. The result
// is a FetchedUsers.
struct FetchUsers {};
// Fences the source: raises the CORRUPT alarm there, and confirms that the source now refuses a write.
struct Fence {
  std::uint64_t id = 0;
};
struct LiftFence {
  std::uint64_t id = 0;
};
// Asks every member of the standby which writes and lease renewals it has forwarded to the source. The result contains
// the answers of the members that respond.
struct AskMembers {
  ForwardedQuestion question;
};

}  // namespace action

using Action = std::variant<action::Wait, action::Settle, action::Propose, action::StartWatch, action::StopWatch,
                            action::Look, action::LookAtFence, action::AskLeases, action::Load, action::FetchUsers,
                            action::Fence, action::LiftFence, action::AskMembers>;

// The background queries of a standby's leader. Each contacts every member of the standby or of the source, so it may
// be slow. One query at a time runs concurrently with the actions. `survey` asks which members can reach the source,
// `scrape` reads the source's metrics, and `audit` compares the source's members and checks its limits.
enum class Inquiry : std::uint8_t { none, survey, scrape, audit };

struct FetchedUsers {
  backup::Tables tables;
  std::string token_key;  // A new random secret for signing auth tokens.
};
using ActionResult = Answer<std::variant<std::monostate, SourceView, FenceView, std::vector<LeaseTime>, FetchedUsers,
                                         std::vector<ForwardedAnswer>>>;

}  // namespace whitewater::standby
