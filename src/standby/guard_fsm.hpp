// GuardFsm decides what the leader does after a standby has taken over from its source cluster. It runs for as long as
// the source is still configured, and has two jobs (docs/decisions/0025):
// - It keeps the source read-only with a CORRUPT alarm (the "fence"), and raises the alarm again if somebody clears it.
// - Before an expired lease is revoked here, it asks the source whether a client still renews the lease there.
//
// GuardFsm is part of LeaderFsm, and does no I/O.
#pragma once

#include "base/log_line.hpp"
#include "standby/actions.hpp"
#include "standby/census/holders.hpp"
#include "standby/kept_leases.hpp"

namespace whitewater::standby {

// Returns whether this cluster is a former standby that has taken over from its source cluster, and must keep the
// source from accepting writes. A source whose history has diverged is left alone, because it may serve other clients
// by now.
[[nodiscard]] bool guards_source(const kv::StandbyState& state);

class GuardFsm {
 public:
  GuardFsm(base::ClusterId cluster, Holders& holders, std::vector<base::LogLine>& notices)
      : cluster_(cluster), holders_(holders), notices_(notices) {}

  [[nodiscard]] Action next(base::Instant now, const kv::Store& store);
  void on_view(base::Instant now, const kv::Store& store, const FenceView& view);
  void on_fenced();
  void on_times(std::span<const LeaseTime> times) { kept_.on_times(times); }
  void on_failure(base::Instant now, const Failure& failure, bool is_gone);

  // Returns whether an expired lease may be revoked now. See replica::MayEnd.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Store& store, kv::LeaseId lease, bool is_inherited);
  [[nodiscard]] bool is_source_gone() const { return kept_.contact() == KeptLeases::Contact::gone; }
  [[nodiscard]] std::string describe_source(const kv::StandbyState& state) const;
  // Describes the current problems with the cluster that this former standby has taken over from, such as clients that
  // still renew leases there. Returns an empty string if there are none.
  [[nodiscard]] std::string problem(base::Instant now, const kv::Store& store) const;

 private:
  enum class Fence : std::uint8_t { unknown, missing, raised };

  base::ClusterId cluster_;
  Holders& holders_;
  std::vector<base::LogLine>& notices_;
  KeptLeases kept_;
  Fence fence_ = Fence::unknown;
  // Whether the source cluster's leases have been listed since the standby raised the CORRUPT alarm there to make the
  // source read-only. One listing is enough, because a cluster with that alarm neither grants nor revokes leases.
  bool has_list_ = false;
  bool has_other_history_ = false;
  bool has_told_gone_ = false;
  std::optional<Failure> failure_;
  std::uint64_t lifted_count_ = 0;
  kv::Revision source_revision_ = 0;
  std::size_t lease_count_ = 0;
  std::vector<kv::LeaseId> to_ask_;
  base::Instant look_at_;
  base::Instant sample_at_;
};

}  // namespace whitewater::standby
