#include "replica/lessor.hpp"

#include <algorithm>
#include <limits>

#include "base/assert.hpp"

namespace whitewater::replica {
namespace {

// The limit on the number of leases that the Lessor processes in one batch. It also bounds how many leases one
// kv::MarkLeases or kv::CheckpointLeases command writes to the store.
constexpr std::size_t looks_max = 2'000;
// A lease counts as abandoned once the cluster has worked for this many TTLs without seeing a renewal. Other leases get
// their full TTL back after an outage, but abandoned ones do not. Otherwise repeated outages could keep them alive
// forever.
constexpr int abandoned_after_ttls = 2;
// The burst size of the rate limit on revoking expired leases. After an idle time, at most this duration's worth of
// revokes is proposed at once.
constexpr base::Duration revoke_credit_max = base::milliseconds(100);
constexpr base::Duration kept_look_interval = base::milliseconds(500);

base::Duration duration_of(std::int64_t seconds) { return base::seconds(std::min(seconds, kv::counted_seconds_max)); }

// Returns the margin that is added to a TTL because this member's clock may run faster than the lease holder's. Each
// clock is assumed to stay within 500 ppm, the limit of the kernel's frequency correction, plus up to one second of
// faster slewing. The margin is capped at a tenth of the TTL.
base::Duration margin_for(base::Duration ttl) { return std::min(ttl / 10, base::seconds(1) + ttl / 1000); }

}  // namespace

Lessor::Time Lessor::Countdown::deadline() const { return since + duration_of(seconds); }

Lessor::Countdown Lessor::countdown_of(const Count& count) const {
  if (clock_.outage_end() <= count.renewed_at) return count.countdown;
  const Time abandoned_at =
      count.renewed_at + abandoned_after_ttls * duration_of(count.ttl_seconds) + clock_.detection_time();
  const Countdown after_outage{std::min(clock_.outage_end(), abandoned_at), count.ttl_seconds};
  return after_outage.deadline() > count.countdown.deadline() ? after_outage : count.countdown;
}

Lessor::Countdown Lessor::countdown_of(const kv::Lease& lease) const {
  const auto found = counts_.find(lease.id);
  return countdown_of(found == counts_.end() ? initial_count(lease) : found->second);
}

Lessor::Time Lessor::end_of(const Count& count) const {
  const Countdown countdown = countdown_of(count);
  const bool was_counted_as_follower = countdown.since <= clock_.term_start();
  return countdown.deadline() + margin_for(duration_of(count.ttl_seconds)) +
         (was_counted_as_follower ? options_.election_timeout : Time{0});
}

Lessor::Time Lessor::mark_time_of(const Count& count) const {
  return std::min(end_of(count), count.countdown.since + options_.checkpoint_interval);
}

void Lessor::schedule(kv::LeaseId id, Count& count, Time next) {
  count.queued_for = next;
  if (!count.place) {
    count.place = queue_.emplace_hint(queue_.end(), next, id);
    return;
  }
  // Move the lease within `queue_` by reusing its node, which avoids an allocation. A renewed lease usually sorts last,
  // so the hint also avoids a search.
  auto node = queue_.extract(*count.place);
  node.value().first = next;
  count.place = queue_.insert(queue_.end(), std::move(node));
}

void Lessor::forget(kv::LeaseId id) {
  const auto found = counts_.find(id);
  if (found == counts_.end()) return;
  queue_.erase(*found->second.place);
  counts_.erase(found);
}

void Lessor::set_count(kv::LeaseId id, const Count& fresh) {
  Count& count = counts_[id];
  count = {fresh.countdown, fresh.renewed_at, fresh.ttl_seconds, fresh.is_inherited, count.place, count.queued_for};
  // Avoid reordering `queue_` at every renewal. The lease is next due for a check at `mark_time`, but an earlier check
  // does no harm. So keep the existing queue entry unless it is too late, or lies in the first half of the wait.
  const Time mark_time = mark_time_of(count);
  const Time half_time = clock_.now() + (mark_time - clock_.now()) / 2;
  if (!count.place || count.queued_for < half_time || count.queued_for > mark_time) schedule(id, count, mark_time);
}

Lessor::Count Lessor::initial_count(const kv::Lease& lease) const {
  const std::int64_t seconds = lease.remaining_seconds == 0 ? lease.ttl_seconds : lease.remaining_seconds;
  return {{begun_at_, seconds}, begun_at_, lease.ttl_seconds, true};
}

void Lessor::begin(const kv::LeaseTable& leases) {
  counts_ = {};
  retired_.push_back(std::exchange(queue_, {}));
  counts_.reserve(leases.all().size());
  begun_at_ = clock_.now();
  enter_from_ = std::numeric_limits<kv::LeaseId>::min();
  enter_slice(leases);
}

void Lessor::enter_slice(const kv::LeaseTable& leases) {
  if (!enter_from_) return;
  auto next = leases.all().lower_bound(*enter_from_);
  for (std::size_t looks = 0; looks < looks_max && next != leases.all().end(); ++looks, ++next) {
    if (!counts_.contains(next->first)) set_count(next->first, initial_count(next->second.lease));
  }
  enter_from_ = next == leases.all().end() ? std::nullopt : std::optional(next->first);
}

void Lessor::free_slice() {
  if (retired_.empty()) return;
  Queue& queue = retired_.back();
  for (std::size_t looks = 0; looks < looks_max && !queue.empty(); ++looks) queue.erase(queue.begin());
  if (queue.empty()) retired_.pop_back();
}

void Lessor::on_time(base::Instant now, const RaftState& raft) {
  const Time before = clock_.now();
  clock_.on_time(now, raft);
  revoke_credit_ = std::min(revoke_credit_ + clock_.now() - before, revoke_credit_max);
  is_leader_ = raft.is_leader;
}

void Lessor::on_changes(const kv::LeaseTable& leases, std::span<const kv::LeaseChange> changes) {
  // Prefetch the state of all changed leases in a separate loop, so that the cache misses overlap.
  for (const kv::LeaseChange& change : changes) {
    if (const auto found = counts_.find(change.id); found != counts_.end())
      __builtin_prefetch(&found->second.queued_for);
  }
  for (const kv::LeaseChange& change : changes) {
    const kv::LeaseTable::Entry* entry = leases.find(change.id);
    if (entry == nullptr) {
      forget(change.id);
      continue;
    }
    const kv::Lease& lease = entry->lease;
    const bool is_renewed = change.kind == kv::LeaseChange::Kind::renewed;
    if (is_renewed || !counts_.contains(change.id)) {
      set_count(lease.id, {{clock_.now(), lease.ttl_seconds}, clock_.now(), lease.ttl_seconds, !is_renewed});
      continue;
    }
    Count& count = counts_.at(change.id);
    if (change.kind == kv::LeaseChange::Kind::marked) schedule(change.id, count, clock_.now());
    // Adopt the remaining TTL that the leader has written to the log if it is shorter than this member's own count.
    // This member's count can be too long, for example because it began only at this member's last restart.
    const Countdown checkpoint{clock_.now(), lease.remaining_seconds};
    if (change.kind == kv::LeaseChange::Kind::checkpointed && checkpoint.deadline() < count.countdown.deadline()) {
      count.countdown = checkpoint;
      // The TTL from the log does not include any extension that the lease has since received for an outage. Check the
      // lease again at once, so that a leader writes the corrected TTL to the log.
      schedule(change.id, count, clock_.now());
    }
  }
  enter_slice(leases);
  free_slice();
}

std::vector<kv::Command> Lessor::take_commands(const kv::LeaseTable& leases) {
  if (!is_leader_) return {};
  if (!clock_.is_running()) return {};
  const Time now = clock_.now();
  std::vector<kv::Command> commands;
  kv::MarkLeases marks;
  kv::CheckpointLeases checkpoints;
  const base::Duration revoke_cost = base::Duration(base::seconds(1)) / options_.revokes_per_second;
  for (std::size_t looks = 0; looks < looks_max && !queue_.empty() && queue_.begin()->first <= now; ++looks) {
    const kv::LeaseId id = queue_.begin()->second;
    Count& count = counts_.at(id);
    const kv::LeaseTable::Entry* entry = leases.find(id);
    WW_ASSERT_MSG(entry != nullptr, "the lessor is told when a lease ends");
    const kv::Lease& lease = entry->lease;
    const Time end = end_of(count);
    if (lease.mark == 0) {
      // When the lease is due, first propose kv::MarkLeases, which sets `lease.mark`. A later call then proposes the
      // revocation or the TTL checkpoint. A renewal in between resets `lease.mark`, which voids that second command.
      const Time mark_time = mark_time_of(count);
      const bool is_due = now >= mark_time;
      if (is_due) marks.ids.push_back(id);
      schedule(id, count, is_due ? now + options_.retry_after : mark_time);
    } else if (now < end) {
      const Countdown countdown = countdown_of(count);
      kv::Lease checkpoint = lease;
      checkpoint.remaining_seconds =
          countdown.seconds - std::chrono::floor<std::chrono::seconds>(now - countdown.since).count();
      if (checkpoint.remaining_seconds > 0) checkpoints.leases.push_back(checkpoint);
      schedule(id, count, std::min(end, now + options_.checkpoint_interval));
    } else if (may_end_ && !may_end_(id, count.is_inherited)) {
      schedule(id, count, now + kept_look_interval);
    } else {
      if (revoke_credit_ < revoke_cost) break;
      revoke_credit_ -= revoke_cost;
      commands.emplace_back(kv::RevokeLease{id, lease.mark});
      schedule(id, count, now + options_.retry_after);
    }
  }
  if (!marks.ids.empty()) commands.emplace_back(std::move(marks));
  if (!checkpoints.leases.empty()) commands.emplace_back(std::move(checkpoints));
  return commands;
}

std::int64_t Lessor::remaining_seconds(const kv::LeaseTable& leases, kv::LeaseId id) const {
  const kv::LeaseTable::Entry* entry = leases.find(id);
  if (entry == nullptr) return 0;
  const Countdown countdown = countdown_of(entry->lease);
  // Round the elapsed time up, so that the result counts only the whole seconds that are certainly left, as in etcd.
  const std::int64_t passed = std::chrono::ceil<std::chrono::seconds>(clock_.now() - countdown.since).count();
  return std::max<std::int64_t>(countdown.seconds - passed, 0);
}

std::vector<kv::LeaseId> Lessor::by_expiry(const kv::LeaseTable& leases) const {
  std::vector<std::pair<Time, kv::LeaseId>> ends;
  ends.reserve(leases.all().size());
  for (const auto& [id, count] : counts_) ends.emplace_back(countdown_of(count).deadline(), id);
  const auto& all = leases.all();
  for (auto next = enter_from_ ? all.lower_bound(*enter_from_) : all.end(); next != all.end(); ++next) {
    if (!counts_.contains(next->first)) ends.emplace_back(countdown_of(next->second.lease).deadline(), next->first);
  }
  std::sort(ends.begin(), ends.end());
  std::vector<kv::LeaseId> out;
  out.reserve(ends.size());
  for (const auto& [end, id] : ends) out.push_back(id);
  return out;
}

}  // namespace whitewater::replica
