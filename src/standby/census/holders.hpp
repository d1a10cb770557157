// Holders: the leases that are renewed at the source itself. No watch shows a renewal, so the leader samples the leases' times:
// one whose end has moved was renewed. The members then say whether they have passed that on. Pure.
#pragma once

#include <span>
#include <vector>

#include "standby/census/findings.hpp"
#include "standby/forwarded_calls.hpp"

namespace whitewater::standby {

class Holders {
 public:
  // All leases of the source, ascending.
  void on_list(base::Instant now, const kv::Store& store, const std::vector<kv::LeaseId>& leases);
  // A new leader of the source gives every lease its whole time or more, which is no renewal. Earlier renewals still count.
  void on_term(std::uint64_t term);
  [[nodiscard]] bool is_listed(kv::LeaseId lease) const;
  // Those whose sample is the oldest, measured by their TTL.
  [[nodiscard]] std::vector<kv::LeaseId> due(base::Instant now) const;
  [[nodiscard]] std::vector<kv::LeaseId> not_sampled_since(base::Instant time) const;
  void on_times(std::span<const LeaseTime> times);

  // Adds leases that the members have not been asked about since their last sample, or since the last on_term().
  void ask(ForwardedQuestion& question);
  // `now` is when the members were asked.
  void on_answers(base::Instant now, const ForwardedQuestion& question, std::span<const ForwardedAnswer> answers);
  void add_findings(base::Instant now, const kv::Store& store, Findings& findings) const;
  [[nodiscard]] std::vector<kv::LeaseId> held_at_source() const;

 private:
  struct Lease {
    kv::LeaseId id = 0;
    base::Duration ttl{0};
    base::Instant sampled_at{};
    std::optional<base::Instant> end{};         // in this term of the source
    std::optional<base::Instant> renewed_at{};  // at the source, as far as the members have said yet
    std::optional<base::Instant> forwarded_at{};
    bool is_to_be_asked = false;
    bool is_held = false;  // at the last sample, and the members have not explained that renewal

    [[nodiscard]] base::Instant held_until() const;
  };
  [[nodiscard]] Lease* find(kv::LeaseId id);

  std::uint64_t term_ = 0;
  std::vector<Lease> leases_;  // ascending
};

}  // namespace whitewater::standby
