#include "sim/administrator.hpp"

#include <array>

#include "kv/command_codec.hpp"
#include "sim/access_model.hpp"
#include "sim/revision_check.hpp"

namespace whitewater::sim {
namespace {

using Kind = kv::ChangeAuth::Kind;

// Each may be committed more than once.
const std::vector<kv::Command>& first_steps() {
  static const std::vector<kv::Command> steps{kv::RaiseLevel{kv::level_users},
                                              kv::ChangeAuth{.kind = Kind::add_user, .user = "root"},
                                              kv::ChangeAuth{.kind = Kind::grant_role, .user = "root", .role = "root"},
                                              kv::ChangeAuth{.kind = Kind::add_user, .user = app_user},
                                              kv::ChangeAuth{.kind = Kind::add_role, .role = app_role}};
  return steps;
}

}  // namespace

kv::Actor draw_actor(base::Rng& rng) {
  constexpr std::array names{"", "stranger", app_user, app_user, app_user, "root", "root"};
  return {.user = names.at(rng.in_range(0, names.size() - 1))};
}

void Administrator::start() {
  if (world_.options.access_interval_ms != 0) act();
  if (world_.options.quota_interval_ms != 0) change_quota();
}

// Of all keys, or of those whose number begins with one digit.
kv::ChangeQuota Administrator::draw_quota() {
  const SimOptions& o = world_.options;
  kv::Quota quota{rng_.chance(1, 2) ? "key-" : key_name(static_cast<std::uint32_t>(rng_.in_range(1, 3)))};
  if (rng_.chance(1, 2)) quota.keys_max = rng_.in_range(0, o.keys);
  if (rng_.chance(1, 2)) quota.bytes_max = rng_.in_range(0, o.keys * (o.value_bytes_max / 2 + 10));
  quota.is_warn_only = rng_.chance(1, 5);
  return {quota, rng_.chance(1, 3)};
}

void Administrator::change_quota() {
  if (is_stopped_) return;
  SimMember& member = *members_[rng_.in_range(0, members_.size() - 1)];
  if (has_quota_level_) {
    const kv::ChangeQuota change = draw_quota();
    const kv::Actor actor = rng_.chance(1, 4) ? draw_actor(rng_) : kv::Actor{.user = "root"};
    member.propose(base::SharedBytes(kv::encode_command(change, actor)), [](const WriteAnswer&) {});
  } else {
    member.propose(base::SharedBytes(kv::encode_command(kv::RaiseLevel{kv::level_quotas})),
                   [this](const WriteAnswer& answer) {
                     has_quota_level_ |= answer && *answer && !std::holds_alternative<kv::ErrorCode>(**answer);
                   });
  }
  const base::Duration pause = base::milliseconds(rng_.in_range(1, 2 * world_.options.quota_interval_ms));
  world_.scheduler.after(pause, [this] { change_quota(); });
}

kv::Command Administrator::draw_change() {
  const bool gives = rng_.chance(2, 3);
  switch (rng_.in_range(0, 4)) {
    case 0:
      return kv::ClosePeers{gives};
    case 1:
      return kv::ChangeAuth{.kind = gives ? Kind::enable : Kind::disable, .token_key = gives ? "key" : ""};
    case 2:
      return kv::ChangeAuth{.kind = gives ? Kind::grant_role : Kind::revoke_role, .user = app_user, .role = app_role};
    default:
      return kv::ChangeAuth{
          .kind = gives ? Kind::grant_permission : Kind::revoke_permission,
          .role = app_role,
          .permission = {.access = static_cast<kv::Access>(rng_.in_range(0, 2)),
                         .key = key_name(static_cast<std::uint32_t>(rng_.in_range(1, world_.options.keys))),
                         .range_end = {}}};
  }
}

void Administrator::act() {
  if (is_stopped_) return;
  SimMember& member = *members_[rng_.in_range(0, members_.size() - 1)];
  if (world_.has_users) {
    const kv::Command change = draw_change();
    const kv::Actor actor = rng_.chance(1, 4) ? draw_actor(rng_) : kv::Actor{.user = "root"};
    member.propose(base::SharedBytes(kv::encode_command(change, actor)), [](const WriteAnswer&) {});
  } else {
    member.propose(base::SharedBytes(kv::encode_command(first_steps().at(steps_done_))),
                   [this, step = steps_done_](const WriteAnswer& answer) {
                     if (answer && *answer && step == steps_done_) ++steps_done_;
                     world_.has_users = steps_done_ == first_steps().size();
                   });
  }
  const base::Duration pause = base::milliseconds(rng_.in_range(1, 2 * world_.options.access_interval_ms));
  world_.scheduler.after(pause, [this] { act(); });
}

}  // namespace whitewater::sim
