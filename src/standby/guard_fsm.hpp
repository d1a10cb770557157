// GuardFsm: what the leader of a promoted cluster does for as long as it knows its source. It raises a fence that is missing, and
// asks about the leases that are about to end (docs/decisions/0025). Part of the LeaderFsm. Pure.
#pragma once

#include "base/log_line.hpp"
#include "standby/actions.hpp"
#include "standby/census/holders.hpp"
#include "standby/kept_leases.hpp"

namespace whitewater::standby {

// False for a source with another history: it may serve other clients by now.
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

  // See replica::MayEnd.
  [[nodiscard]] bool may_end(base::Instant now, const kv::Store& store, kv::LeaseId lease, bool is_inherited);
  [[nodiscard]] bool is_source_gone() const { return kept_.contact() == KeptLeases::Contact::gone; }
  [[nodiscard]] std::string describe_source(const kv::StandbyState& state) const;
  // Empty: there is none.
  [[nodiscard]] std::string problem(base::Instant now, const kv::Store& store) const;

 private:
  enum class Fence : std::uint8_t { unknown, missing, raised };

  base::ClusterId cluster_;
  Holders& holders_;
  std::vector<base::LogLine>& notices_;
  KeptLeases kept_;
  Fence fence_ = Fence::unknown;
  bool has_list_ = false;  // of the leases, which do not change behind the fence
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
