// KeptLeases decides whether a promoted standby may revoke a lease that has expired. A fenced source still accepts
// renewals, so a client that stayed at the source still believes that it holds its lock. The lease is therefore revoked
// only when the source reports that it has expired there too (hazard S125). The class does no I/O.
#pragma once

#include <map>
#include <span>
#include <vector>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

class KeptLeases {
 public:
  enum class Contact : std::uint8_t {
    untried,
    answers,
    cut_off,  // The source is unreachable from here, but it may still serve clients.
    gone,
  };

  // Records the outcome of an attempt to reach the source. Call it after every attempt.
  void set_contact(base::Instant now, Contact contact);
  [[nodiscard]] Contact contact() const { return contact_; }

  // Returns whether an expired lease that may also exist at the source may be revoked now. If not, the lease is
  // remembered so that the source is asked about it.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Lease& lease, bool is_inherited);
  [[nodiscard]] std::vector<kv::LeaseId> take_questions(base::Instant now);
  void on_times(std::span<const LeaseTime> times);
  // Returns the number of leases that have expired here but are being kept.
  [[nodiscard]] std::size_t count(base::Instant now) const;

 private:
  struct Kept {
    base::Instant wanted_at{};  // When the lessor last asked to revoke the lease.
    base::Instant ask_at{};
    // Since when the source has reported a remaining time of less than a second.
    std::optional<base::Instant> zero_at{};
    std::optional<base::Instant> over_at{};
    bool was_alive = false;  // Whether the lease was alive when the source was last asked about it.
  };

  Contact contact_ = Contact::untried;
  base::Instant since_;
  base::Instant confirmed_at_;
  std::map<kv::LeaseId, Kept> kept_;
};

}  // namespace whitewater::standby
