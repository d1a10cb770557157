// The actions that LeaderFsm asks its loop to run, one at a time, and their results. Plain values.
#pragma once

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "standby/forwarded_calls.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {

// A long list of leases is much work for the source, so it lengthens the time between two polls.
inline constexpr base::Duration poll_time_per_lease = base::microseconds(50);

namespace action {

// It may end earlier, and does so when the watch ends, an order comes, or the store reaches `revision`.
struct Wait {
  base::Instant until;
  kv::Revision revision = INT64_MAX;
};
// Ends when all that this leader or an earlier one has proposed is applied here, or never will be.
struct Settle {};
// Each is appended by this leader or by none, and applied before the next is proposed. The first refusal ends it.
struct Propose {
  Commands commands;
};

// The watch and its FollowFsm run beside the other actions, until LeaderFsm::on_watch_end() or StopWatch.
struct StartWatch {};
struct StopWatch {};

// Gives a SourceView.
struct Look {
  kv::Revision compacted = -1;  // the standby's
  bool is_thorough = false;     // else the users may be left out where asking for them is much work
};
// Gives a FenceView.
struct LookAtFence {
  std::uint64_t id = 0;
  bool lists_leases = false;
  bool tries_write = false;  // where the source's version can list the alarm and take writes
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
// Saves the source's snapshot, and proposes what plan_load() makes of it.
struct Load {
  kv::SourceMark mark;
  std::string reason;
};
// Gives the tables of a snapshot, because nothing else shows passwords.
struct FetchUsers {};
// Raises the alarm, and sees a write refused.
struct Fence {
  std::uint64_t id = 0;
};
struct LiftFence {
  std::uint64_t id = 0;
};
// Gives the answers of those that answer.
struct AskMembers {
  ForwardedQuestion question;
};

}  // namespace action

using Action = std::variant<action::Wait, action::Settle, action::Propose, action::StartWatch, action::StopWatch,
                            action::Look, action::LookAtFence, action::AskLeases, action::Load, action::FetchUsers,
                            action::Fence, action::LiftFence, action::AskMembers>;

// These ask every member of one side, so they may be slow. One at a time runs beside the actions.
enum class Inquiry : std::uint8_t { none, survey, scrape, audit };

struct FetchedUsers {
  backup::Tables tables;
  std::string token_key;  // a new secret
};
using ActionResult = Answer<std::variant<std::monostate, SourceView, FenceView, std::vector<LeaseTime>, FetchedUsers,
                                         std::vector<ForwardedAnswer>>>;

}  // namespace whitewater::standby
