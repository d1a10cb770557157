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

// Quotas are the standby's own matter after the first load.
std::string keys_and_tables(const kv::Store& store) {
  std::string text = backup::test::keys_at(store, 0);
  for (const auto& [id, entry] : store.leases().all())
    text += fmt::format("lease {} {}\n", id, entry.lease.ttl_seconds);
  for (const auto& [name, entry] : store.auth().users()) text += "user " + name + " " + entry.user.password_hash + "\n";
  return text;
}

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
  return response;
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
  apply(kv::encode_command(draw_command()));
  store_.persist_upto(store_.applied_index());
  store_.compact_step(clock_.rng.in_range(1, 20));
}

base::Duration Source::travel_time() {
  return clock_.upto(!is_calm && clock_.rng.chance(1, 25) ? base::Duration(seconds(8)) : milliseconds(10));
}

void Source::call(std::function<standby::ErrandResult()> serve, std::function<void(standby::ErrandResult)> done) {
  const auto answer = std::make_shared<std::function<void(standby::ErrandResult)>>(std::move(done));
  const auto tell = [answer](standby::ErrandResult result) {
    if (*answer) std::exchange(*answer, nullptr)(std::move(result));
  };
  if (is_cut_off)
    return clock_.after(clock_.upto(call_limit), [tell] { tell(Failure{Failure::Kind::unreachable, "cut off"}); });
  clock_.after(call_limit, [tell] { tell(Failure{Failure::Kind::unknown, "no answer"}); });
  clock_.after(travel_time(), [this, serve = std::move(serve), tell] {
    auto result = serve();
    if (!is_cut_off) clock_.after(travel_time(), [tell, result = std::move(result)] { tell(result); });
  });
}

standby::SourceView Source::view(const standby::errand::Look& look) const {
  standby::SourceView view{{source_cluster, store_.current_revision(), store_.applied_index().value}, 1, "3.6.0"};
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

Members::Members(Clock& clock, const Source& source) : clock_(clock), source_(source) {
  for (std::size_t member = 0; member < count; ++member) restart(member);
}

void Members::append(std::string command, std::size_t member, Applied applied) {
  const kv::StandbyPhase before = newest_.standby().phase;
  log_.push_back(std::move(command));
  (void)newest_.apply(base::Index(log_.size()), log_.back());
  check_newest(before);
  members_.at(member).waiting.emplace(log_.size(), std::move(applied));
  for (std::size_t each = 0; each < count; ++each) apply_soon(each);
}

void Members::check_newest(kv::StandbyPhase before) {
  const kv::StandbyState& state = newest_.standby();
  if (state.is_standby() && state.was_whole && !state.is_loading) {
    const auto oldest = static_cast<std::uint64_t>(std::max<kv::Revision>(newest_.compact_revision(), 1));
    const auto earlier =
        static_cast<kv::Revision>(clock_.rng.in_range(oldest, static_cast<std::uint64_t>(newest_.current_revision())));
    for (const kv::Revision revision : {earlier, newest_.current_revision()}) {
      require(backup::test::keys_at(newest_, revision) == source_.keys_at(revision),
              fmt::format("the standby's keys at revision {} are not the source's", revision));
    }
  }
  if (before != kv::StandbyPhase::fenced || state.phase != kv::StandbyPhase::promoted) return;
  require(keys_and_tables(newest_) == keys_and_tables(source_.store()),
          "promoted with\n" + keys_and_tables(newest_) + "and the source has\n" + keys_and_tables(source_.store()));
}

void Members::barrier(std::size_t member, std::function<void()> passed) {
  if (store(member).applied_index().value == log_.size()) {
    return clock_.after(clock_.upto(milliseconds(2)), [=, this, run = restarts(member)] {
      if (run == restarts(member)) passed();
    });
  }
  members_.at(member).waiting.emplace(log_.size(), [passed = std::move(passed)](const auto&) { passed(); });
}

void Members::restart(std::size_t member) {
  Member& one = members_.at(member);
  ++one.restarts;
  one.waiting.clear();
  one.store.reset();
  one.store = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>(one.disk));
  apply_soon(member);
}

void Members::apply_soon(std::size_t member) {
  Member& one = members_.at(member);
  if (one.store->applied_index().value == log_.size() || std::exchange(one.is_applying, true)) return;
  const base::Duration held = std::max(one.held_until - clock_.now, base::Duration(0));
  clock_.after(held + clock_.upto(milliseconds(2)), [this, member] { apply_next(member); });
}

// In small slices, and with all the work that a member does beside applying.
void Members::apply_next(std::size_t member) {
  Member& one = members_.at(member);
  one.is_applying = false;
  kv::Store& own = *one.store;
  const base::Index index = own.applied_index().next();
  std::optional<kv::Applied> applied;
  while (!applied) {
    kv::WorkBudget budget(clock_.rng.in_range(1, 100));
    applied = own.apply_some(index, log_.at(index.value - 1), budget);
  }
  if (clock_.rng.chance(1, 2)) {
    while (own.persist_some(index, 0, {.records = 3})) {
    }
  }
  if (clock_.rng.chance(1, 4)) own.flush();
  if (clock_.rng.chance(1, 4)) own.compact_step(clock_.rng.in_range(1, 20));
  if (clock_.rng.chance(1, 9) && own.begin_image()) own.image_step(9);
  own.image_step(clock_.rng.in_range(1, 50));
  while (!one.waiting.empty() && one.waiting.begin()->first <= index.value) {
    one.waiting.extract(one.waiting.begin()).mapped()(applied->response);
  }
  on_applied(member);
  apply_soon(member);
}

void Members::check_all_equal() {
  for (const Member& one : members_) {
    require(one.store->applied_index() == newest_.applied_index(), "a member has not applied the whole log");
    require(one.store->hash() == newest_.hash(), "the members' stores differ");
    one.store->check_invariants();
  }
}

}  // namespace whitewater::sim::standby_world
