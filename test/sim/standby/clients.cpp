#include "sim/standby/clients.hpp"

#include <fmt/format.h>

#include "kv/command_codec.hpp"
#include "kv/leases.hpp"
#include "standby/forwarding.hpp"

namespace whitewater::sim::standby_world {

using standby::Arrival;
using standby::ClientCall;
using standby::Route;

void Clients::await(Waiting waiting) {
  const Arrival arrival = standby::arrival_of(members_.store(waiting.member), waiting.revision);
  if (arrival == Arrival::applied) waiting.on_applied();
  if (arrival == Arrival::pending) waiting_.push_back(std::move(waiting));
}

void Clients::on_applied() {
  std::vector<Waiting> due = std::exchange(waiting_, {});
  for (Waiting& one : due) await(std::move(one));
}

void Clients::on_restart(std::size_t member) {
  std::erase_if(waiting_, [&](const Waiting& one) { return one.member == member; });
  forwarded_.at(member) = {};
}

// A call ends with its member. `serve` returns zero for a refusal.
void Clients::ask_source(std::size_t member, const std::function<kv::Revision()>& serve,
                         const std::function<void(kv::Revision)>& answered) {
  const auto revision = std::make_shared<kv::Revision>();
  const auto at_source = [serve, revision] {
    *revision = serve();
    return standby::ActionResult();
  };
  source_.call(member, at_source, [=, this, run = members_.runs(member)](const standby::ActionResult& result) {
    if (result && *revision != 0 && run == members_.runs(member)) answered(*revision);
  });
}

// Each write has a key of its own, which nobody deletes.
void Clients::write(std::size_t member) {
  const std::string key = "w" + std::to_string(++write_count_);
  const std::string command = kv::encode_command(kv::PutRequest{key, "v"});
  const auto acknowledge = [=, this] { acknowledged_.push_back(key); };
  members_.barrier(member, [=, this] {
    const Route route = standby::route_of(members_.store(member).standby(), ClientCall::write);
    if (route == Route::source) {
      ask_source(
          member, [=, this] { return standby::revision_of(source_.apply(command)); },
          [=, this](kv::Revision revision) {
            forwarded_.at(member).on_write(clock_.now, revision);
            await({member, revision, acknowledge});
          });
    }
    if (route != Route::own_cluster) return;
    members_.propose(member, command, [=](const base::Result<kv::CommandResponse>& response) {
      if (!response) return;
      require(std::holds_alternative<kv::PutResponse>(*response), "a promoted cluster refuses a write");
      acknowledge();
    });
  });
}

// It must see every write that was acknowledged before it began.
void Clients::read(std::size_t member) {
  const auto check = [=, this, count = acknowledged_.size()] {
    for (std::size_t i = count - std::min<std::size_t>(count, 8); i < count; ++i) {
      const kv::RangeResult found = members_.store(member).range({.key = acknowledged_[i], .range_end = {}});
      require(std::get<kv::RangeResponse>(found).count == 1,
              "a read misses the acknowledged write " + acknowledged_[i]);
    }
  };
  members_.barrier(member, [=, this] {
    const Route route = standby::route_of(members_.store(member).standby(), ClientCall::read);
    if (route == Route::own_cluster) check();
    if (route == Route::source) {
      ask_source(
          member, [this] { return source_.store().current_revision(); },
          [=, this](kv::Revision revision) { await({member, revision, check}); });
    }
  });
}

// Its lease has an id that Source::change() never draws.
void Clients::add_holder(bool is_forgotten) {
  if (source_.is_stopped || source_.is_fenced() || !members_.newest().standby().is_standby()) return;
  const auto lease = static_cast<kv::LeaseId>(1'000'000 + holders_.size());
  const auto ttl = static_cast<std::int64_t>(clock_.rng.in_range(2, 9));
  source_.apply(kv::encode_command(kv::GrantLease{lease, ttl}));
  source_.apply(kv::encode_command(kv::PutRequest{fmt::format("x/lock/{}", lease), "", lease}));
  holders_.push_back(
      {lease, seconds(ttl), is_forgotten, clock_.now + seconds(ttl), clock_.now + clock_.upto(seconds(90))});
  renew(holders_.back());
}

void Clients::stop_holders() {
  for (Holder& holder : holders_) holder.stops_at = clock_.now;
}

void Clients::renew(Holder& holder) {
  if (clock_.now >= std::min(holder.stops_at, holder.believes_until)) return;
  const auto renewed = [this, &holder, until = clock_.now + holder.ttl] {
    if (clock_.now < holder.believes_until) holder.believes_until = std::max(holder.believes_until, until);
  };
  if (!holder.is_forgotten) {
    const std::size_t member = clock_.rng.in_range(0, Members::count - 1);
    members_.after(member, {}, [=, this, &holder] {
      members_.barrier(member, [=, this, &holder] { renew_at(member, holder, renewed); });
    });
  } else if (source_.renew(holder.lease)) {
    renewed();
  }
  clock_.after(holder.ttl / 3, [this, &holder] { renew(holder); });
}

void Clients::renew_at(std::size_t member, Holder& holder, const std::function<void()>& renewed) {
  const Route route = standby::route_of(members_.store(member).standby(), ClientCall::renewal);
  if (route == Route::source) {
    ask_source(
        member, [this, &holder] { return source_.renew(holder.lease) ? 1 : 0; },
        [=, this, &holder](kv::Revision) {
          forwarded_.at(member).on_renewal(clock_.now, holder.lease);
          renewed();
        });
  }
  if (route != Route::own_cluster) return;
  members_.propose(member, kv::encode_command(kv::RenewLeases{{holder.lease}}),
                   [=](const base::Result<kv::CommandResponse>& response) {
                     if (response && std::get<kv::LeaseResponse>(*response).ttl_seconds.at(0) > 0) renewed();
                   });
}

void Clients::check_holders() const {
  for (const Holder& holder : holders_) {
    if (clock_.now < holder.believes_until && members_.newest().leases().find(holder.lease) == nullptr)
      require(false, fmt::format("two holders: lease {} has ended, and its {} holder believes in it", holder.lease,
                                 holder.is_forgotten ? "forgotten" : "moved"));
  }
}

bool Clients::is_any_lock_left() const {
  return std::ranges::any_of(holders_,
                             [&](const Holder& one) { return members_.newest().leases().find(one.lease) != nullptr; });
}

bool Clients::has_forgotten_holder() const {
  return std::ranges::any_of(holders_,
                             [&](const Holder& one) { return one.is_forgotten && clock_.now < one.believes_until; });
}

}  // namespace whitewater::sim::standby_world
