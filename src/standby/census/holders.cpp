#include "standby/census/holders.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

// The tolerance for an expiry time that is computed from a LeaseTimeToLive response. The response contains only whole
// seconds, and takes a while to arrive.
constexpr base::Duration lease_time_error = base::milliseconds(1500);
constexpr int samples_per_ttl = 10;
// In each poll of its source cluster, a standby queries the remaining time of some leases. It queries up to
// `samples_min` leases, or one in every `leases_per_sample` if that is more. With many leases the polls are further
// apart, so each poll must cover more of them.
constexpr std::size_t samples_min = 256;
constexpr std::size_t leases_per_sample = 50;

base::Duration lease_time(std::int64_t seconds) {
  return base::seconds(std::clamp(seconds, -kv::counted_seconds_max, kv::counted_seconds_max));
}

}  // namespace

// Returns the time by which the lease's next renewal is expected at the standby's source cluster. If none is seen by
// then, the client has stopped renewing there. Clients renew a lease after a third of its TTL, or at least well before
// it expires.
base::Instant Holders::Lease::held_until() const { return *renewed_at + std::min(ttl, ttl / 2 + base::seconds(60)); }

Holders::Lease* Holders::find(kv::LeaseId id) {
  const auto found = std::ranges::lower_bound(leases_, id, {}, &Lease::id);
  return found != leases_.end() && found->id == id ? &*found : nullptr;
}

bool Holders::is_listed(kv::LeaseId lease) const { return std::ranges::binary_search(leases_, lease, {}, &Lease::id); }

void Holders::on_list(base::Instant now, const kv::Store& store, const std::vector<kv::LeaseId>& leases) {
  if (std::ranges::equal(leases_, leases, {}, &Lease::id)) return;
  std::vector<Lease> known = std::exchange(leases_, {});
  leases_.reserve(leases.size());
  auto next = known.begin();
  for (const kv::LeaseId id : leases) {
    while (next != known.end() && next->id < id) ++next;
    if (next != known.end() && next->id == id) {
      leases_.push_back(*next);
      continue;
    }
    const kv::LeaseTable::Entry* entry = store.leases().find(id);
    const base::Duration ttl = lease_time(entry != nullptr ? entry->lease.ttl_seconds : 1);
    leases_.push_back({id, ttl, now - ttl / samples_per_ttl});
  }
}

void Holders::on_term(std::uint64_t term) {
  const bool is_new = std::exchange(term_, term) != term;
  for (Lease& lease : leases_) {
    if (is_new) lease.end.reset();
    lease.is_to_be_asked |= lease.is_held;
  }
}

std::vector<kv::LeaseId> Holders::due(base::Instant now) const {
  std::vector<std::pair<double, kv::LeaseId>> due;
  for (const Lease& lease : leases_) {
    const std::chrono::duration<double> age = now - lease.sampled_at;
    if (!lease.end || age * samples_per_ttl >= lease.ttl) due.emplace_back(-age / lease.ttl, lease.id);
  }
  const std::size_t count = std::min(due.size(), std::max(samples_min, leases_.size() / leases_per_sample));
  std::ranges::nth_element(due, due.begin() + static_cast<std::ptrdiff_t>(count));
  std::vector<kv::LeaseId> ids(count);
  for (std::size_t i = 0; i < count; ++i) ids[i] = due[i].second;
  return ids;
}

std::vector<kv::LeaseId> Holders::not_sampled_since(base::Instant time) const {
  std::vector<kv::LeaseId> ids;
  for (const Lease& lease : leases_) {
    if (!lease.end || lease.sampled_at < time) ids.push_back(lease.id);
  }
  return ids;
}

void Holders::on_times(std::span<const LeaseTime> times) {
  for (const LeaseTime& time : times) {
    Lease* lease = find(time.id);
    // Skip unusable responses to LeaseTimeToLive. For example, right after an election etcd reports a practically
    // infinite remaining time for every lease.
    if (lease == nullptr || time.ttl_seconds <= 0 || time.term != term_ ||
        time.remaining_seconds >= kv::counted_seconds_max)
      continue;
    lease->ttl = lease_time(time.ttl_seconds);
    const base::Instant end = time.at + lease_time(time.remaining_seconds);
    const base::Instant renewed_at = end - lease->ttl;
    const bool has_moved = lease->end && end > *lease->end + lease_time_error && time.remaining_seconds > 0;
    if (has_moved && renewed_at + lease_time_error >= lease->sampled_at) lease->renewed_at = renewed_at;
    // A renewal is detected when the lease's expiry is later than `lease->end` by more than the measuring error.
    // Frequent renewals each move the expiry by less than that. So do not advance `lease->end` until a renewal is
    // detected, which lets the small steps add up.
    lease->end = has_moved ? end : std::min(end, lease->end.value_or(end));
    lease->sampled_at = time.at;
    lease->is_to_be_asked = true;
  }
}

void Holders::ask(ForwardedQuestion& question) {
  for (Lease& lease : leases_) {
    if (question.leases.size() == ForwardedQuestion::leases_max) return;
    if (std::exchange(lease.is_to_be_asked, false)) question.leases.push_back(lease.id);
  }
}

void Holders::on_answers(base::Instant now, const ForwardedQuestion& question,
                         std::span<const ForwardedAnswer> answers) {
  for (std::size_t i = 0; i < question.leases.size(); ++i) {
    Lease* lease = find(question.leases[i]);
    if (lease == nullptr) continue;
    for (const ForwardedAnswer& one : answers) {
      if (const auto ago = one.renewed_ago.at(i))
        lease->forwarded_at = std::max(lease->forwarded_at, std::optional(now - *ago));
    }
    if (lease->forwarded_at && *lease->forwarded_at + lease_time_error >= lease->renewed_at) lease->renewed_at.reset();
    // Decide whether a client still renews this lease directly at the standby's source cluster. Its next renewal is due
    // by held_until(), and only a query after that time can show that the renewal is missing. So compare with the time
    // of the last query, not with `now`.
    lease->is_held = lease->renewed_at && lease->sampled_at < lease->held_until();
  }
}

std::vector<kv::LeaseId> Holders::held_at_source() const {
  std::vector<kv::LeaseId> ids;
  for (const Lease& lease : leases_) {
    if (lease.is_held) ids.push_back(lease.id);
  }
  return ids;
}

void Holders::add_findings(base::Instant now, const kv::Store& store, Findings& findings) const {
  Finding held;
  std::size_t held_count = 0;
  std::size_t young_count = 0;
  base::Instant known_at;
  for (const Lease& lease : leases_) {
    if (lease.is_held) {
      held.until = std::max(held.until, lease.held_until());
      if (++held_count > 3) continue;
      const kv::LeaseTable::Entry* entry = store.leases().find(lease.id);
      const bool has_key = entry != nullptr && !entry->keys.empty();
      held.add_example(fmt::format("{:016x}{}", static_cast<std::uint64_t>(lease.id),
                                   has_key ? " with " + key_example(*entry->keys.begin()) : ""));
      continue;
    }
    const base::Instant half_time = lease.end.value_or(now + lease.ttl) - lease.ttl / 2;
    if (now >= half_time || (lease.forwarded_at && now < *lease.forwarded_at + lease.ttl)) continue;
    ++young_count;
    known_at = std::max(known_at, half_time);
  }
  if (held_count > 0) {
    held.text = fmt::format(
        "leases are renewed at the source itself: {}; each counts until it is renewed here, or for up to {} more",
        held_count, describe_time(held.until - now));
    findings.clients.push_back(std::move(held));
  }
  if (young_count > 0 && store.standby().is_standby()) {
    findings.caveats.push_back(
        {fmt::format("leases may have a holder at the source that has not renewed them yet: {}; wait {} to know",
                     young_count, describe_time(known_at - now))});
  }
}

}  // namespace whitewater::standby
