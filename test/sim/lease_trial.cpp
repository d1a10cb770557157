#include "sim/lease_trial.hpp"

#include <algorithm>

#include "kv/command_codec.hpp"
#include "sim/failure.hpp"

namespace whitewater::sim {
namespace {

constexpr kv::LeaseId trial_lease = 1'000'000'000;  // beyond those of LeaseHolders
constexpr std::int64_t trial_ttl_seconds = 3;
constexpr base::Duration trial_ttl = base::seconds(trial_ttl_seconds);
// Every member notices an outage of this many election time-outs.
constexpr int outage_timeouts = 5;

}  // namespace

LeaseTrial::LeaseTrial(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, Converge converge)
    : world_(world),
      members_(members),
      converge_(std::move(converge)),
      rng_(world.options.seed ^ 0x747269616cULL),
      faults_(static_cast<LeaseFaults>(world.options.lease_trial)),
      election_timeout_(base::milliseconds(world.options.election_timeout_ms)) {}

void LeaseTrial::run() {
  if (faults_ == LeaseFaults::none) return;
  grant();
  if (faults_ < LeaseFaults::repeated_transfers) {
    survive_outage();
  } else {
    expire_under_elections();
  }
}

void LeaseTrial::grant() {
  constexpr int attempts_max = 100;
  asked_at_ = world_.scheduler.now();
  for (int attempt = 0; attempt < attempts_max; ++attempt) {
    const std::size_t leader = converge_();
    granted_by_ = members_[leader]->replica().store().applied_index();
    if (has_lease(leader)) return;
    for (const kv::Command& command :
         {kv::Command(kv::RaiseLevel{kv::level_leases}), kv::Command(kv::GrantLease{trial_lease, trial_ttl_seconds})}) {
      members_[leader]->propose(base::SharedBytes(kv::encode_command(command)), [](const WriteAnswer&) {});
    }
    pass(election_timeout_);
  }
  throw Failure(ExitClass::liveness, "a healed cluster grants no lease");
}

void LeaseTrial::survive_outage() {
  pass(trial_ttl / 3);
  const std::size_t leader = converge_();
  // In a slow run the lease may expire by right before the leader can notice the outage.
  if (world_.scheduler.now() + election_timeout_ > asked_at_ + trial_ttl) return;

  const bool may_have_checkpoint = world_.scheduler.now() + 2 * election_timeout_ >=
                                   asked_at_ + base::milliseconds(world_.options.lease_checkpoint_ms);
  const base::Duration outage = outage_timeouts * election_timeout_ + base::milliseconds(rng_.in_range(0, 3000));
  std::vector<SimMember*> crashed;
  if (faults_ == LeaseFaults::partition) {
    partition_all();
  } else {
    const std::size_t survivor = rng_.in_range(0, members_.size() - 1);
    crashed = crash_all_but(survivor);
    if (survivor != leader && rng_.chance(1, 2)) members_[survivor]->pause(outage);
  }
  pass(outage);
  // A sole voter goes on by itself.
  const bool was_outage = std::ranges::none_of(
      members_, [](const auto& member) { return member->is_up() && member->replica().is_leader(); });
  world_.network.heal();
  for (SimMember* member : crashed) {
    if (!member->is_up() && !member->is_lost()) member->start();
  }
  if (!was_outage) return;

  // A member that has restarted goes by the last checkpoint, which leaves a second at least.
  const bool may_use_checkpoint = !crashed.empty() && may_have_checkpoint;
  pass((may_use_checkpoint ? base::seconds(1) : trial_ttl) + election_timeout_);
  require(!has_ended(), [] {
    return std::string("after an outage a lease has ended before its holder had the time to come back (S56)");
  });
}

void LeaseTrial::expire_under_elections() {
  // No leader lasts for a TTL. Together they serve for ten TTLs, more than twice what the lessor allows a lease.
  constexpr int leaders_max = 30;
  for (int leaders = 0; leaders < leaders_max; ++leaders) {
    converge_();
    pass(trial_ttl / 3);
    if (has_ended()) return;
    if (faults_ == LeaseFaults::repeated_transfers) {
      members_[converge_()]->transfer_leadership();
      pass(election_timeout_);
    } else {
      partition_all();
      pass(outage_timeouts * election_timeout_);
      world_.network.heal();
    }
  }
  throw Failure(ExitClass::liveness, fmt::format("an abandoned lease has outlived {} leaders (S56)", leaders_max));
}

void LeaseTrial::pass(base::Duration duration) {
  const base::Duration end = world_.scheduler.now() + duration;
  while (world_.scheduler.run_one(end)) {
  }
}

void LeaseTrial::partition_all() {
  for (std::size_t from = 0; from < members_.size(); ++from) {
    for (std::size_t to = 0; to < members_.size(); ++to) world_.network.set_blocked(from, to, from != to);
  }
}

std::vector<SimMember*> LeaseTrial::crash_all_but(std::size_t survivor) {
  std::vector<SimMember*> crashed;
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (i == survivor || !members_[i]->is_up()) continue;
    members_[i]->crash();
    crashed.push_back(members_[i].get());
  }
  return crashed;
}

bool LeaseTrial::has_lease(std::size_t member) const {
  return members_[member]->replica().store().leases().find(trial_lease) != nullptr;
}

bool LeaseTrial::has_ended() const {
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (members_[i]->is_up() && members_[i]->replica().store().applied_index() >= granted_by_ && !has_lease(i))
      return true;
  }
  return false;
}

}  // namespace whitewater::sim
