// KeptLeases decides whether a promoted standby may revoke an expired lease. The former source cluster refuses writes,
// but still accepts lease renewals. A client that is still connected to the source therefore believes that its lease is
// alive, along with any lock that depends on the lease. So the standby revokes a lease only after it has expired at the
// source too (hazard S125). The class does no I/O.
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
    cut_off,  // The standby's source cluster is unreachable from here, but it may still serve clients.
    gone,
  };

  // Records the outcome of an attempt to reach the cluster that this standby used to replicate. Call it after every
  // attempt.
  void set_contact(base::Instant now, Contact contact);
  [[nodiscard]] Contact contact() const { return contact_; }

  // Returns whether a lease that has expired in this promoted standby may be revoked now. Returns false while a client
  // may still be renewing the lease at the former source cluster. take_questions() then returns the lease's id, so that
  // the caller can ask the source for its remaining time.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Lease& lease, bool is_inherited);
  [[nodiscard]] std::vector<kv::LeaseId> take_questions(base::Instant now);
  void on_times(std::span<const LeaseTime> times);
  // Returns the number of expired leases whose revocation is postponed. Clients may still be renewing these leases at
  // the standby's former source cluster.
  [[nodiscard]] std::size_t count(base::Instant now) const;

 private:
  struct Kept {
    base::Instant wanted_at{};  // When the lessor last asked to revoke the lease.
    base::Instant ask_at{};
    // The time at which the standby's former source cluster first reported zero remaining seconds for this lease. Any
    // other report clears it.
    std::optional<base::Instant> zero_at{};
    std::optional<base::Instant> over_at{};
    // Whether the lease was still alive at the standby's former source cluster when it was last queried there.
    bool was_alive = false;
  };

  Contact contact_ = Contact::untried;
  base::Instant since_;
  base::Instant confirmed_at_;
  std::map<kv::LeaseId, Kept> kept_;
};

}  // namespace whitewater::standby
