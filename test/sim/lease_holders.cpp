#include "sim/lease_holders.hpp"

#include <algorithm>

#include "kv/command_codec.hpp"
#include "sim/failure.hpp"

namespace whitewater::sim {
namespace {

constexpr std::uint64_t ttl_seconds_max = 3;
constexpr base::Duration look_interval = base::milliseconds(10);

}  // namespace

void LeaseHolders::start() {
  holders_.resize(world_.options.lease_holders);
  for (std::size_t i = 0; i < holders_.size(); ++i) ask_later(i, base::milliseconds(rng_.in_range(1, 100)));
  if (!holders_.empty()) look_at_stores();
}

void LeaseHolders::look_at_stores() {
  const base::Duration now = world_.scheduler.now();
  for (const Holder& holder : holders_) {
    if (now >= holder.valid_until) continue;
    for (const auto& member : members_) {
      if (!member->has_usable_store() || member->replica().store().applied_index() < holder.promised_at) continue;
      require(member->replica().store().leases().find(holder.lease) != nullptr, [&] {
        return fmt::format("lease {} has ended {} ms before its time (S56)", holder.lease,
                           (holder.valid_until - now) / base::milliseconds(1));
      });
    }
  }
  if (!is_stopped_) world_.scheduler.after(look_interval, [this] { look_at_stores(); });
}

kv::Command LeaseHolders::command_of(const Holder& holder) const {
  if (holder.wish == Wish::level) return kv::RaiseLevel{kv::level_leases};
  if (holder.wish == Wish::grant) return kv::GrantLease{holder.lease, static_cast<std::int64_t>(holder.ttl_seconds)};
  return kv::RenewLeases{{holder.lease}};
}

void LeaseHolders::ask_later(std::size_t position, base::Duration pause) {
  const std::uint64_t request = ++holders_[position].request;
  world_.scheduler.after(pause, [this, position, request] {
    if (!is_stopped_ && holders_[position].request == request) ask(position);
  });
}

void LeaseHolders::ask(std::size_t position) {
  Holder& holder = holders_[position];
  if (holder.wish == Wish::grant) {
    holder.lease = next_lease_++;
    holder.ttl_seconds = rng_.in_range(1, ttl_seconds_max);
    holder.valid_until = base::Duration(0);
  }
  const base::Duration asked = world_.scheduler.now();
  const std::uint64_t request = ++holder.request;
  SimMember& member = *members_[rng_.in_range(0, members_.size() - 1)];
  const bool is_sent = member.is_up() && member.propose(base::SharedBytes(kv::encode_command(command_of(holder))),
                                                        [=, this, &member](const WriteAnswer& answer) {
                                                          if (holders_[position].request != request) return;
                                                          on_answer(position, member, asked, answer);
                                                        });
  // Asks elsewhere if no answer comes, and not at once: some runs commit no more than a few entries a second. An answer
  // makes this request an old one.
  const base::Duration patience = base::milliseconds(is_sent ? world_.options.client_timeout_ms : 5);
  world_.scheduler.after(patience, [this, position, request] {
    if (holders_[position].request == request) ask_later(position, base::milliseconds(rng_.in_range(100, 500)));
  });
}

void LeaseHolders::on_answer(std::size_t position, const SimMember& member, base::Duration asked,
                             const WriteAnswer& answer) {
  Holder& holder = holders_[position];
  const auto* response = answer && *answer ? std::get_if<kv::LeaseResponse>(&**answer) : nullptr;
  if (response == nullptr) return ask_later(position, base::milliseconds(rng_.in_range(1, 20)));
  if (holder.wish == Wish::level) {
    holder.wish = Wish::grant;
    return ask_later(position, base::milliseconds(1));
  }
  const std::int64_t ttl_seconds = response->ttl_seconds.at(0);
  const bool is_forgotten = ttl_seconds == 0 || rng_.chance(1, 12);
  holder.wish = is_forgotten ? Wish::grant : Wish::renew;
  holder.valid_until = asked + base::seconds(ttl_seconds);
  holder.promised_at = member.replica().store().applied_index();
  ask_later(position, base::milliseconds(rng_.in_range(10, holder.ttl_seconds * 700)));
}

bool LeaseHolders::are_all_gone(const std::vector<std::size_t>& current_members) const {
  return !current_members.empty() && std::ranges::all_of(current_members, [&](std::size_t position) {
    return members_[position]->is_up() && members_[position]->replica().store().leases().all().empty();
  });
}

}  // namespace whitewater::sim
