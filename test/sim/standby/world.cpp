#include "sim/standby/world.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "backup/memory_files.hpp"
#include "backup/random_store.hpp"
#include "kv/command_codec.hpp"

namespace whitewater::sim::standby_world {
namespace {

using standby::Failure;

constexpr base::Duration call_limit = seconds(2);

}  // namespace

void require(bool holds, const std::string& what) {
  if (!holds) throw std::runtime_error(what);
}

bool Clock::run(base::Duration limit, const std::function<bool()>& is_over) {
  for (const base::Instant end = now + limit; !is_over();) {
    if (events_.empty() || events_.begin()->first > end) return false;
    auto event = events_.extract(events_.begin());
    now = event.key();
    event.mapped()();
  }
  return true;
}

Source::Source(Clock& clock) : clock_(clock) { apply(kv::encode_command(kv::RaiseLevel{kv::level_max})); }

kv::CommandResponse Source::apply(const std::string& command) {
  kv::CommandResponse response = store_.apply(store_.applied_index().next(), command);
  if (!keys_.contains(store_.current_revision())) keys_[store_.current_revision()] = backup::test::keys_at(store_, 0);
  for (const kv::LeaseChange& change : store_.take_lease_changes()) {
    if (const auto* entry = store_.leases().find(change.id))
      ends_[change.id] = clock_.now + seconds(entry->lease.ttl_seconds);
  }
  return response;
}

void Source::end_leases() {
  std::erase_if(ends_, [&](const auto& one) { return store_.leases().find(one.first) == nullptr; });
  for (const auto& [id, end] : std::map(ends_)) {
    if (clock_.now >= end && !is_stopped) apply(kv::encode_command(kv::RevokeLease{id}));
  }
}

bool Source::renew(kv::LeaseId lease) {
  const auto* entry = store_.leases().find(lease);
  if (is_stopped || entry == nullptr || clock_.now >= ends_.at(lease)) return false;
  ends_[lease] = clock_.now + seconds(entry->lease.ttl_seconds);
  return true;
}

void Source::elect() {
  ++term;
  for (const auto& [id, entry] : store_.leases().all()) ends_[id] = clock_.now + seconds(entry.lease.ttl_seconds + 3);
}

standby::LeaseTime Source::time_of(kv::LeaseId lease) const {
  const auto* entry = store_.leases().find(lease);
  if (entry == nullptr) return {lease, 0, -1, clock_.now, term};
  return {lease, entry->lease.ttl_seconds, (ends_.at(lease) - clock_.now) / seconds(1), clock_.now, term};
}

kv::Command Source::draw_command() {
  base::Rng& rng = clock_.rng;
  const auto lease = [&] {
    return std::max<kv::LeaseId>(last_lease_ - static_cast<kv::LeaseId>(rng.in_range(0, 5)), 0);
  };
  const std::uint64_t kind = rng.in_range(0, 99);
  if (kind < 50) return kv::PutRequest{some_key(), std::to_string(rng.next()), rng.chance(1, 3) ? lease() : 0};
  if (kind < 62) return kv::DeleteRangeRequest{some_key(), rng.chance(1, 4) ? "l" : ""};
  if (kind < 72) return kv::GrantLease{++last_lease_, static_cast<std::int64_t>(rng.in_range(1, 99))};
  if (kind < 80) return kv::RevokeLease{lease()};
  if (kind < 86)
    return kv::CompactionRequest{store_.current_revision() - static_cast<kv::Revision>(rng.in_range(0, 9))};
  // A change of users passes the fence, and one after the last look is lost (docs/standby.md).
  if (kind < 88 && store_.standby().fences.empty()) {
    const auto change = rng.chance(1, 2) ? kv::ChangeAuth::Kind::add_user : kv::ChangeAuth::Kind::delete_user;
    return kv::ChangeAuth{.kind = change, .user = some_key(), .password_hash = some_key()};
  }
  // Some are too large for one step of a load.
  const std::string value(rng.chance(1, 40) ? 400'000 : 9, 'v');
  kv::TxnRequest txn;
  for (const char* key : {"k1", "k2", "k3", "k4"}) txn.success.push_back({kv::PutRequest{key, value}});
  return txn;
}

void Source::change() {
  if (is_stopped) return;
  apply(kv::encode_command(draw_command()));
  store_.persist_upto(store_.applied_index());
  store_.compact_step(clock_.rng.in_range(1, 20));
}

base::Duration Source::travel_time() {
  return clock_.upto(!is_calm && clock_.rng.chance(1, 25) ? base::Duration(seconds(8)) : milliseconds(10));
}

void Source::call(std::size_t member, std::function<standby::ActionResult()> serve,
                  std::function<void(standby::ActionResult)> done) {
  const auto answer = std::make_shared<std::function<void(standby::ActionResult)>>(std::move(done));
  const auto tell = [answer](standby::ActionResult result) {
    if (*answer) std::exchange(*answer, nullptr)(std::move(result));
  };
  if (!is_reached_by(member))
    return clock_.after(clock_.upto(is_stopped ? base::Duration(milliseconds(2)) : call_limit),
                        [tell] { tell(Failure{Failure::Kind::unreachable, "cut off"}); });
  clock_.after(call_limit, [tell] { tell(Failure{Failure::Kind::unknown, "no answer"}); });
  clock_.after(travel_time(), [this, serve = std::move(serve), tell] {
    if (is_stopped) return;
    auto result = serve();
    if (!is_cut_off) clock_.after(travel_time(), [tell, result = std::move(result)] { tell(result); });
  });
}

standby::SourceView Source::view(const standby::action::Look& look) const {
  standby::SourceView view{{source_cluster, store_.current_revision(), store_.applied_index().value}, term, "3.6.0"};
  view.corrupt_alarms.assign(store_.standby().fences.begin(), store_.standby().fences.end());
  if (store_.compact_revision() > look.compacted) view.compacted = store_.compact_revision();
  for (const auto& [id, entry] : store_.leases().all()) view.leases.push_back(id);
  view.revision = store_.current_revision();
  view.users = {store_.auth().is_enabled(), store_.auth().settings().revision};
  return view;
}

std::vector<kv::Change> Source::changes_at(kv::Revision revision) const {
  std::vector<kv::Change> changes;
  store_.for_each_change_after({revision - 1, kv::record_sub_meta}, [&](kv::RecordId id, std::string_view bytes) {
    const kv::RecordView record = kv::decode_own_record(bytes);
    if (id.main == revision) changes.push_back({record.tombstone, kv::to_key_value(id, record)});
    return id.main == revision;
  });
  return changes;
}

std::string Source::snapshot() {
  store_.persist_upto(store_.applied_index());
  return backup::test::export_of(store_);
}

}  // namespace whitewater::sim::standby_world
