#include "standby/follow_fsm.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

// A standby starts watching its source cluster at a revision that it already has. It compares that revision's events
// with its store to detect diverged histories. If the revision is very large, the standby compares only the last
// events, and this is their minimum number.
constexpr std::ptrdiff_t compared_changes_min = 128;

// Returns whether the changes of one revision touch a key twice. This happens because etcd lets a transaction delete
// all keys from a given key onward and then put one of them again.
bool changes_a_key_twice(const std::vector<kv::Change>& changes) {
  std::set<std::string_view> keys;
  return changes.size() > 1 &&
         !std::ranges::all_of(changes, [&](const kv::Change& one) { return keys.insert(one.kv.key).second; });
}

}  // namespace

Loss overtaken_by_compaction(kv::Revision compacted, kv::Revision reached) {
  return {fmt::format("the source has compacted up to revision {}, and the standby was at {}", compacted, reached)};
}

Loss contradiction_after(kv::Revision reached) {
  return {fmt::format("revision {} of the source does not follow from the standby's keys", reached + 1)};
}

boost::system::result<Commands, Loss> FollowFsm::on_changes(const kv::Store& store, std::vector<kv::Change> changes,
                                                            bool is_fragment) {
  std::erase_if(announced_, [&](const auto& lease) { return lease.second <= store.current_revision(); });
  for (kv::Change& change : changes) {
    const kv::Revision revision = change.kv.mod_revision;
    if (open_ && revision != open_->revision) {
      if (auto loss = end_revision(store)) return std::move(*loss);
    }
    if (!open_) {
      if (revision != last_ + 1 && (revision != first_ || last_ != first_))
        return Loss{fmt::format("the source's watch has a gap: revision {} came after {}", revision, last_)};
      open_ = Open{revision};
    }
    add(store, std::move(change));
  }
  if (!is_fragment && open_) {
    if (auto loss = end_revision(store)) return std::move(*loss);
  }
  return std::exchange(commands_, {});
}

// Adds a change to the revision that the watch is delivering. A revision with only deletions can have any size, so it
// is emitted in parts as it arrives. A revision with puts is buffered until it is complete, because the leases that its
// keys use must be created before any of the keys.
void FollowFsm::add(const kv::Store& store, kv::Change change) {
  std::vector<kv::Change>& changes = open_->changes;
  open_->size_bytes += kv::step_bytes(change);
  open_->has_puts |= !change.is_delete;
  changes.push_back(std::move(change));
  if (is_repeat()) {
    if (std::ssize(changes) == 2 * compared_changes_min)
      changes.erase(changes.begin(), changes.begin() + compared_changes_min);
  } else if (open_->load || (open_->size_bytes > entry_bytes_max_ && !open_->has_puts && changes.size() > 1)) {
    load_in_parts(store);
  }
}

// Turns the buffered changes of the current revision into Raft commands in `commands_`. This is used for a revision
// that is split over several log entries. The first entry is a BeginLoad command, and end_revision() adds the closing
// EndLoad. Client requests wait between the two, so that they never see a partial revision.
void FollowFsm::load_in_parts(const kv::Store& store) {
  if (!open_->load) {
    commands_.push_back(kv::encode_step(kv::BeginLoad{store.standby().source, open_->revision}));
    open_->load.emplace(kv::RecordId{open_->revision - 1, kv::record_sub_lease},
                        [this](std::string command) { commands_.push_back(std::move(command)); });
  }
  for (kv::Change& change : open_->changes) open_->load->add({open_->loaded_count++, std::move(change)});
  open_->changes.clear();
}

// Emits the Raft commands for a revision whose changes have all arrived from the source cluster. Normally that is a
// single MirrorRevision command. Two kinds of revision are instead written in parts, between BeginLoad and EndLoad:
// - A revision that is too large for one log entry.
// - A revision that changes a key twice. The store would reject its second change in a MirrorRevision.
std::optional<Loss> FollowFsm::end_revision(const kv::Store& store) {
  if (is_repeat()) {
    if (!has_same_changes(store))
      return Loss{fmt::format("the source shows other changes at revision {} than the standby has", first_)};
    open_.reset();
    return std::nullopt;
  }
  last_ = open_->revision;
  announce_leases(store);
  const bool is_too_large = open_->size_bytes > entry_bytes_max_ && open_->changes.size() > 1;
  if (open_->load || is_too_large || (open_->has_puts && changes_a_key_twice(open_->changes))) {
    load_in_parts(store);
    const kv::RecordId end = open_->load->flush();
    commands_.push_back(kv::encode_step(kv::EndLoad{end, last_}));
  } else {
    commands_.push_back(kv::encode_step(kv::MirrorRevision{last_, std::move(open_->changes)}));
  }
  open_.reset();
  return std::nullopt;
}

// Returns whether the standby's store and its source cluster agree on the changes of the revision `first_`. If that
// revision changes a key twice, only the last change is compared. A read from the store returns only the key's final
// state.
bool FollowFsm::has_same_changes(const kv::Store& store) const {
  std::set<std::string_view> keys;
  return std::all_of(open_->changes.rbegin(), open_->changes.rend(), [&](const kv::Change& change) {
    if (!keys.insert(change.kv.key).second) return true;
    const kv::RangeResult read = store.range({.key = change.kv.key, .range_end = {}, .revision = first_});
    const auto* own = std::get_if<kv::RangeResponse>(&read);
    if (own == nullptr) return false;
    return change.is_delete ? own->kvs.empty() : own->kvs.size() == 1 && own->kvs.front() == change.kv;
  });
}

// Adds commands that create missing leases in the standby's store, for the keys of the revision that is being
// replicated. The leases get no TTL yet, because querying the source cluster for it would delay every later revision.
// The leader's next poll of the source fills in the TTL.
void FollowFsm::announce_leases(const kv::Store& store) {
  kv::MirrorTables leases;
  for (const kv::Change& change : open_->changes) {
    const kv::LeaseId id = change.kv.lease;
    if (id == 0 || store.leases().find(id) != nullptr || !announced_.emplace(id, open_->revision).second) continue;
    leases.set.push_back(kv::encode_record(kv::lease_without_ttl(id)));
  }
  std::ranges::move(table_steps(leases), std::back_inserter(commands_));
}

}  // namespace whitewater::standby
