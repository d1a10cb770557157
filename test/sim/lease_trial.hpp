// LeaseTrial: one lease in a healed cluster, under faults whose times are known. After an outage the lease must last as
// long as in etcd, although its holder stays silent. Under elections without end it must expire. SimOptions::lease_trial
// chooses the faults. Run by the cluster when its clients have stopped; throws a Failure.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "sim/member.hpp"

namespace whitewater::sim {

class LeaseTrial {
 public:
  // Runs the cluster until all members have applied the same log, and returns the position of the leader.
  using Converge = std::function<std::size_t()>;

  LeaseTrial(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, Converge converge);

  void run();

 private:
  void survive_outage();
  void expire_under_elections();
  void grant();
  void pass(base::Duration duration);
  void partition_all();
  // Returns the members that it has crashed.
  std::vector<SimMember*> crash_all_but(std::size_t survivor);
  [[nodiscard]] bool has_lease(std::size_t member) const;
  [[nodiscard]] bool has_ended() const;

  SimWorld& world_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  Converge converge_;
  base::Rng rng_;
  LeaseFaults faults_;
  base::Duration election_timeout_;
  base::Duration asked_at_{0};  // the grant was not proposed earlier
  core::Index granted_by_;      // a store that has applied this entry has applied the grant
};

}  // namespace whitewater::sim
