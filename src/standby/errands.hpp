// The actions that LeaderFsm asks its loop to run, one at a time, and their results. Plain values.
#pragma once

#include <string>
#include <variant>
#include <vector>

#include "standby/other_clients.hpp"
#include "standby/steps.hpp"

namespace whitewater::standby {
namespace errand {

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

// The watch and its FollowFsm run beside the other errands, until LeaderFsm::on_watch_end() or StopWatch.
struct StartWatch {};
struct StopWatch {};

// Gives a SourceView.
struct Look {
  kv::Revision compacted = -1;  // the standby's
  bool is_thorough = false;     // else the users may be left out where asking for them is much work
};
struct AskLeases {
  std::vector<kv::LeaseId> ids;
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

}  // namespace errand

using Errand = std::variant<errand::Wait, errand::Settle, errand::Propose, errand::StartWatch, errand::StopWatch,
                            errand::Look, errand::AskLeases, errand::Load, errand::FetchUsers, errand::Fence,
                            errand::LiftFence, errand::AskMembers>;

struct FetchedUsers {
  backup::Tables tables;
  std::string token_key;  // a new secret
};
using ErrandResult = Answer<
    std::variant<std::monostate, SourceView, std::vector<LeaseTime>, FetchedUsers, std::vector<ForwardedAnswer>>>;

}  // namespace whitewater::standby
