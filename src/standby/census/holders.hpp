// Holders detects the leases that clients renew directly at a standby's source cluster, bypassing the standby.
//
// A watch does not show renewals, so the standby's leader periodically asks the source for each lease's remaining time.
// If the expiry has moved, the lease was renewed. A renewal counts as direct if no member of the standby has forwarded
// it. The class does no I/O.
#pragma once

#include <span>
#include <vector>

#include "standby/census/findings.hpp"
#include "standby/forwarded_calls.hpp"

namespace whitewater::standby {

class Holders {
 public:
  // Updates the set of tracked leases. `leases` lists all leases of the standby's source cluster in ascending order.
  void on_list(base::Instant now, const kv::Store& store, const std::vector<kv::LeaseId>& leases);
  // Records the Raft term of the standby's source cluster. A leader change there postpones the expiry of every lease,
  // which must not be mistaken for a renewal by a client. Renewals that were detected in earlier terms are kept.
  void on_term(std::uint64_t term);
  [[nodiscard]] bool is_listed(kv::LeaseId lease) const;
  // Returns the leases whose remaining time should be queried next. It prefers those whose last query is the oldest
  // relative to their TTL.
  [[nodiscard]] std::vector<kv::LeaseId> due(base::Instant now) const;
  [[nodiscard]] std::vector<kv::LeaseId> not_sampled_since(base::Instant time) const;
  void on_times(std::span<const LeaseTime> times);

  // Adds lease ids to `question`, which asks the standby's members when they last forwarded a renewal to the source
  // cluster. A renewal that no member has forwarded must have come directly from a client.
  //
  // A lease is added if its remaining time has been queried since the last call. A lease that seems to be renewed
  // directly is also added after on_term().
  void ask(ForwardedQuestion& question);
  // Records which lease renewals the standby's members have forwarded to the source cluster on behalf of clients. `now`
  // is the time at which `question` was sent to the members.
  void on_answers(base::Instant now, const ForwardedQuestion& question, std::span<const ForwardedAnswer> answers);
  void add_findings(base::Instant now, const kv::Store& store, Findings& findings) const;
  [[nodiscard]] std::vector<kv::LeaseId> held_at_source() const;

 private:
  struct Lease {
    kv::LeaseId id = 0;
    base::Duration ttl{0};
    base::Instant sampled_at{};
    // When the lease expires at the standby's source cluster, computed from the source's LeaseTimeToLive responses. It
    // is reset when the source's Raft term changes.
    std::optional<base::Instant> end{};
    // When a client last renewed the lease directly at the standby's source cluster. It is cleared if the renewal turns
    // out to have come through a member of the standby.
    std::optional<base::Instant> renewed_at{};
    std::optional<base::Instant> forwarded_at{};
    bool is_to_be_asked = false;
    // True if a client still renews this lease directly at the standby's source cluster. That is assumed if the source
    // shows a recent renewal that did not come through any member of the standby.
    bool is_held = false;

    [[nodiscard]] base::Instant held_until() const;
  };
  [[nodiscard]] Lease* find(kv::LeaseId id);

  std::uint64_t term_ = 0;
  std::vector<Lease> leases_;  // The leases of the cluster that the standby replicates, in ascending order of id.
};

}  // namespace whitewater::standby
