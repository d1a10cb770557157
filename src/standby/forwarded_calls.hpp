// Which calls the members of a standby have passed on to the source. Whatever else happens there is another client's. Pure.
#pragma once

#include <deque>
#include <map>
#include <vector>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

// What the leader asks every member. The limits keep it within a message between members.
struct ForwardedQuestion {
  static constexpr std::size_t revisions_max = 100'000;
  static constexpr std::size_t leases_max = 4096;

  kv::Revision after = 0;
  std::size_t revision_count = 0;
  std::vector<kv::LeaseId> leases{};
};
// In the order of the question.
struct ForwardedAnswer {
  std::vector<bool> revisions{};
  std::vector<std::optional<base::Duration>> renewed_ago{};
};

// What one member has forwarded lately.
class ForwardedCalls {
 public:
  static constexpr base::Duration memory = base::seconds(60);

  void on_write(base::Instant now, kv::Revision revision);
  // A grant is a renewal too.
  void on_renewal(base::Instant now, kv::LeaseId lease) { renewals_[lease] = now; }
  void forget_ended_leases(base::Instant now, const kv::Store& store);
  [[nodiscard]] ForwardedAnswer answer(base::Instant now, const ForwardedQuestion& question) const;

 private:
  struct Write {
    base::Instant at;
    kv::Revision revision = 0;
    kv::Revision highest = 0;  // of this write and all earlier ones: the source's answers come in any order
  };

  std::deque<Write> writes_;
  std::map<kv::LeaseId, base::Instant> renewals_;
};

}  // namespace whitewater::standby
