#include "net/peer/run_table.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t past_runs_max = 8;
constexpr base::Duration step_max = base::seconds(1);
// A peer process counts as alive only if data from it keeps arriving for at least this long. A single burst proves
// nothing: after a partition heals, the kernel delivers the data that an exited process had left unsent.
constexpr base::Duration late_frames_time = base::milliseconds(400);

}  // namespace

RunVerdict RunTable::judge(base::Instant now, const RunClaim& claim, std::optional<base::Instant> heard) {
  WW_ASSERT(!claim.member.is_zero());
  now = time(now);
  const auto [found, is_new] = members_.try_emplace(claim.member);
  Runs& runs = found->second;
  runs.order = ++order_;
  if (is_new) runs.current = claim.run;
  if (members_.size() > run_senders_max) forget_oldest();
  const RunVerdict verdict = judge_known(runs, now, claim, heard);
  if (verdict != RunVerdict::accepted) return verdict;
  runs.incarnation = std::max(runs.incarnation, claim.incarnation);
  runs.takes_part = runs.takes_part || claim.takes_part;
  return verdict;
}

base::Instant RunTable::time(base::Instant now) {
  time_ = time_ + std::min<base::Duration>(now - std::exchange(asked_at_, now), step_max);
  return time_;
}

RunVerdict RunTable::judge_known(Runs& runs, base::Instant now, const RunClaim& claim,
                                 std::optional<base::Instant> heard) {
  if (claim.run == runs.current) return RunVerdict::accepted;
  if (claim.run == runs.previous && now < runs.previous_until) {
    // The member's previous process was not dead after all, since it has reconnected in time. Accept it again. The
    // process that replaced it was evidently started from a copy of its disk, and will be refused from now on.
    runs.current = std::exchange(runs.previous, {});
    runs.takes_part = true;
    runs.earlier = std::max(runs.earlier, std::exchange(runs.incarnation, {}));
    return RunVerdict::accepted;
  }
  const bool is_past = std::find(runs.past.begin(), runs.past.end(), claim.run) != runs.past.end();
  if (claim.run == runs.previous || is_past) return RunVerdict::superseded;
  if (heard) {
    if (runs.challenger != claim.run) {
      runs.challenger = claim.run;
      runs.challenged_at = now;
      runs.heard = *heard;
      runs.heard_at = now;
      runs.heard_again.reset();
    }
    // `heard` is when data last arrived on any open connection of the member's current process. It can move backwards
    // when one of those connections closes, so use it only if it has advanced.
    if (*heard > runs.heard) {
      runs.heard = *heard;
      runs.heard_at = now;
      if (!runs.heard_again) runs.heard_again = *heard;
    }
    const bool is_heard_twice = runs.heard_again && runs.heard >= *runs.heard_again + late_frames_time;
    if (is_heard_twice && runs.heard_at >= runs.challenged_at + run_proof_time) return RunVerdict::copied;
    if (now < std::max(runs.heard_at, runs.challenged_at) + run_silence_max) return RunVerdict::undecided;
  }
  take_over(runs, now, claim.run);
  return RunVerdict::accepted;
}

void RunTable::take_over(Runs& runs, base::Instant now, base::RunId run) {
  // A new process is taking over the member's id. Remember the old process in `previous`, which allows it to return for
  // a short time and bans it afterwards. Skip this if the old process never finished starting, for two reasons:
  // - Two processes that start together could get each other banned.
  // - A crash-looping process on a copied disk would overwrite `previous`, so the real member could not return.
  if (runs.takes_part) {
    if (!runs.previous.is_zero()) runs.past.push_back(runs.previous);
    if (runs.past.size() > past_runs_max) runs.past.erase(runs.past.begin());
    runs.previous = runs.current;
    runs.previous_until = now + run_return_time;
  }
  runs.takes_part = false;
  runs.earlier = std::max(runs.earlier, std::exchange(runs.incarnation, {}));
  runs.current = run;
}

void RunTable::forget_oldest() {
  members_.erase(std::min_element(members_.begin(), members_.end(), [](const auto& left, const auto& right) {
    return left.second.order < right.second.order;
  }));
}

base::RunId RunTable::current(base::NodeId member) const {
  const auto found = members_.find(member);
  return found == members_.end() ? base::RunId() : found->second.current;
}

base::Incarnation RunTable::earlier_incarnation(base::NodeId member) const {
  const auto found = members_.find(member);
  return found == members_.end() ? base::Incarnation() : found->second.earlier;
}

base::Incarnation RunTable::newest_incarnation(base::NodeId member) const {
  const auto found = members_.find(member);
  return found == members_.end() ? base::Incarnation() : std::max(found->second.earlier, found->second.incarnation);
}

}  // namespace whitewater::net
