#include "standby/kept_leases.hpp"

#include <algorithm>

#include "standby/source_contact.hpp"

namespace whitewater::standby {
namespace {

// While the revocation of an expired lease is postponed, the lessor keeps calling may_end() for it. If these calls stop
// for this long, the lease must have been renewed or revoked, so KeptLeases stops tracking it.
constexpr base::Duration wish_lifetime = base::seconds(5);
// A promoted standby may revoke a lease after its former source cluster reports the lease as expired. Such a report is
// valid for only this long. An election in the source resets every lease to its full TTL, which can revive an expired
// lease.
constexpr base::Duration verdict_lifetime = base::seconds(2);
// A lease counts as expired once LeaseTimeToLive has reported zero remaining seconds for this long. A single zero can
// mean that up to a second is left. Waiting for a negative value would not work, because a Whitewater cluster never
// reports one.
constexpr base::Duration last_second = base::seconds(1);

}  // namespace

void KeptLeases::set_contact(base::Instant now, Contact contact) {
  const bool has_gap = now - std::exchange(confirmed_at_, now) > SourceContact::absence_lifetime;
  if (std::exchange(contact_, contact) != contact || has_gap) since_ = now;
}

// A lease that has expired in this promoted standby may still be renewed by a client at the former source cluster. So
// the lease may be revoked only in one of these cases:
// - The source has just reported that the lease has expired there too.
// - The source does not respond, but the lease was granted or renewed here, so its client uses this cluster.
// - The source has been shut down for a full TTL, so even a last renewal there has run out.
bool KeptLeases::may_end(base::Instant now, const kv::Lease& lease, bool is_inherited) {
  const auto found = kept_.find(lease.id);
  const Kept known = found != kept_.end() ? found->second : Kept();
  const bool has_moved = !is_inherited && !known.was_alive;
  const bool is_forgotten =
      confirmed_at_ - since_ >=
      base::seconds(std::min(lease.ttl_seconds, kv::counted_seconds_max)) + SourceContact::absence_lifetime;
  if ((known.over_at && now - *known.over_at < verdict_lifetime) || (contact_ == Contact::cut_off && has_moved) ||
      (contact_ == Contact::gone && (has_moved || is_forgotten))) {
    kept_.erase(lease.id);
    return true;
  }
  kept_[lease.id].wanted_at = now;
  return false;
}

std::vector<kv::LeaseId> KeptLeases::take_questions(base::Instant now) {
  std::erase_if(kept_, [&](const auto& one) { return now - one.second.wanted_at > wish_lifetime; });
  std::vector<kv::LeaseId> ids;
  for (const auto& [id, kept] : kept_) {
    if (now >= kept.ask_at) ids.push_back(id);
  }
  return ids;
}

void KeptLeases::on_times(std::span<const LeaseTime> times) {
  for (const LeaseTime& time : times) {
    const auto found = kept_.find(time.id);
    if (found == kept_.end()) continue;
    Kept& kept = found->second;
    const bool is_zero = time.remaining_seconds == 0;
    if (!is_zero || !kept.zero_at) kept.zero_at = is_zero ? std::optional(time.at) : std::nullopt;
    const bool is_over =
        time.ttl_seconds == 0 || time.remaining_seconds < 0 || (is_zero && time.at - *kept.zero_at >= last_second);
    kept.over_at = is_over ? std::optional(time.at) : std::nullopt;
    kept.was_alive = !is_over;
    kept.ask_at = time.at + base::seconds(std::clamp<std::int64_t>(time.remaining_seconds, 1, 60));
  }
}

std::size_t KeptLeases::count(base::Instant now) const {
  return static_cast<std::size_t>(
      std::ranges::count_if(kept_, [&](const auto& one) { return now - one.second.wanted_at <= wish_lifetime; }));
}

}  // namespace whitewater::standby
