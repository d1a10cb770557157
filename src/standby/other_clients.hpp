// Whether the source has clients beside the standby, as far as its API shows that: revisions that no member has forwarded, and
// leases whose time has grown without a renewal by a member. Pure.
#pragma once

#include <deque>
#include <map>
#include <span>
#include <string>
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
  void on_write(base::Instant now, kv::Revision revision);
  // A grant is a renewal too.
  void on_renewal(base::Instant now, kv::LeaseId lease) { renewals_[lease] = now; }
  void forget_ended_leases(base::Instant now, const kv::Store& store);
  [[nodiscard]] ForwardedAnswer answer(base::Instant now, const ForwardedQuestion& question) const;

 private:
  std::deque<std::pair<base::Instant, kv::Revision>> writes_;
  std::map<kv::LeaseId, base::Instant> renewals_;
};

// The leader's side.
class OtherClients {
 public:
  void on_view(const SourceView& view);
  // The first time of a lease is the one that later ones are compared with.
  [[nodiscard]] bool knows(kv::LeaseId lease) const { return leases_.contains(lease); }
  void on_times(std::span<const LeaseTime> times);

  // About the revisions from `after` to `upto`, and the leases that somebody holds.
  [[nodiscard]] ForwardedQuestion question(kv::Revision after, kv::Revision upto) const;
  // A sentence for each kind of client; they name keys. The store has reached those revisions, and `now` is when the members
  // were asked.
  [[nodiscard]] std::vector<std::string> findings(base::Instant now, const kv::Store& store,
                                                  const ForwardedQuestion& question,
                                                  std::span<const ForwardedAnswer> answers) const;

 private:
  struct Seen {
    base::Instant first_end;
    std::optional<base::Instant> renewed_at{};  // since the first look, and so lately that its holder may live
  };

  std::uint64_t term_ = 0;
  std::map<kv::LeaseId, Seen> leases_;
};

}  // namespace whitewater::standby
