// Administrator: makes users, and then changes who gets in while the faults go on: auth on and off, roles, permissions,
// and whether members must use TLS. It also sets and removes quotas. Some changes are asked for by callers that have no
// right to them. Owned by the cluster. It judges nothing: that is the AccessModel, the QuotaModel and the SimGate.
#pragma once

#include <memory>
#include <vector>

#include "sim/member.hpp"

namespace whitewater::sim {

// Anonymous, the app's user, an unknown one or root.
[[nodiscard]] kv::Actor draw_actor(base::Rng& rng);

class Administrator {
 public:
  Administrator(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, base::Rng rng)
      : world_(world), members_(members), rng_(rng) {}

  void start();
  void stop() { is_stopped_ = true; }

 private:
  void act();
  [[nodiscard]] kv::Command draw_change();
  void change_quota();
  [[nodiscard]] kv::ChangeQuota draw_quota();

  SimWorld& world_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  base::Rng rng_;
  std::size_t steps_done_ = 0;  // of those that make the users
  bool has_quota_level_ = false;
  bool is_stopped_ = false;
};

}  // namespace whitewater::sim
