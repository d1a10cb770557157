// The members of a standby cluster forward their clients' writes and lease renewals to the source cluster that the
// standby replicates. This file records those requests. Any other activity at the source comes from a client that still
// uses it directly. The code does no I/O.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

// A request from a standby's leader to every member. It lists revisions and leases of the standby's source cluster. The
// member reports which of those writes and lease renewals it has forwarded there. `revisions_max` and `leases_max` keep
// the request small enough for one message.
struct ForwardedQuestion {
  static constexpr std::size_t revisions_max = 100'000;
  static constexpr std::size_t leases_max = 4096;

  kv::Revision after = 0;
  std::size_t revision_count = 0;
  std::vector<kv::LeaseId> leases{};
};
// A member's response to a ForwardedQuestion. It has one element for each revision and each lease, in the order of the
// request.
struct ForwardedAnswer {
  std::vector<bool> revisions{};
  std::vector<std::optional<base::Duration>> renewed_ago{};
};

// The client writes and lease renewals that one member of a standby has recently forwarded to the cluster that the
// standby replicates.
class ForwardedCalls {
 public:
  static constexpr base::Duration memory = base::seconds(60);

  void on_write(base::Instant now, kv::Revision revision);
  // Records that this member has forwarded a client's renewal of `lease` to the standby's source cluster. A forwarded
  // lease grant counts as a renewal too.
  void on_renewal(base::Instant now, kv::LeaseId lease) { renewals_[lease] = now; }
  void forget_ended_leases(base::Instant now, const kv::Store& store);
  [[nodiscard]] ForwardedAnswer answer(base::Instant now, const ForwardedQuestion& question) const;

 private:
  struct Write {
    base::Instant at;
    kv::Revision revision = 0;
    // The highest revision of this write and all earlier ones in `writes_`. It can exceed `revision`, because the
    // responses to concurrent writes arrive in any order.
    kv::Revision highest = 0;
  };

  std::deque<Write> writes_;
  std::map<kv::LeaseId, base::Instant> renewals_;
};

}  // namespace whitewater::standby
