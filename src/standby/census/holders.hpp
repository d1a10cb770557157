// Holders detects the leases that clients renew directly at the source. A watch does not show renewals, so the leader
// samples each lease's remaining time: a lease whose expiry has moved was renewed. The standby's members then report
// whether they forwarded that renewal. The class does no I/O.
#pragma once

#include <span>
#include <vector>

#include "standby/census/findings.hpp"
#include "standby/forwarded_calls.hpp"

namespace whitewater::standby {

class Holders {
 public:
  // Updates the set of tracked leases. `leases` lists all leases of the source in ascending order.
  void on_list(base::Instant now, const kv::Store& store, const std::vector<kv::LeaseId>& leases);
  // Records the source's Raft term. A new leader of the source extends every lease to its full TTL or more, which must
  // not count as a renewal. Renewals that were seen earlier still count.
  void on_term(std::uint64_t term);
  [[nodiscard]] bool is_listed(kv::LeaseId lease) const;
  // Returns the leases to sample next: those whose last sample is the oldest relative to their TTL.
  [[nodiscard]] std::vector<kv::LeaseId> due(base::Instant now) const;
  [[nodiscard]] std::vector<kv::LeaseId> not_sampled_since(base::Instant time) const;
  void on_times(std::span<const LeaseTime> times);

  // Adds to `question` the leases that were sampled since the members were last asked about them. After each on_term(),
  // it also adds the leases that appear to be renewed at the source.
  void ask(ForwardedQuestion& question);
  // Records which renewals the standby's members have forwarded. `now` is the time at which they were asked.
  void on_answers(base::Instant now, const ForwardedQuestion& question, std::span<const ForwardedAnswer> answers);
  void add_findings(base::Instant now, const kv::Store& store, Findings& findings) const;
  [[nodiscard]] std::vector<kv::LeaseId> held_at_source() const;

 private:
  struct Lease {
    kv::LeaseId id = 0;
    base::Duration ttl{0};
    base::Instant sampled_at{};
    // When the lease expires at the source, according to the samples from the source's current term.
    std::optional<base::Instant> end{};
    // When the lease was last renewed at the source. It is cleared if a member reports that it forwarded the renewal.
    std::optional<base::Instant> renewed_at{};
    std::optional<base::Instant> forwarded_at{};
    bool is_to_be_asked = false;
    // True if the lease had a recent renewal at its last sample, and no member of the standby forwarded that renewal.
    bool is_held = false;

    [[nodiscard]] base::Instant held_until() const;
  };
  [[nodiscard]] Lease* find(kv::LeaseId id);

  std::uint64_t term_ = 0;
  std::vector<Lease> leases_;  // The source's leases, in ascending order of id.
};

}  // namespace whitewater::standby
