#include "standby/follow_fsm.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/assert.hpp"
#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

// Clients wait meanwhile, because the store shows each part at once.
void load_in_parts(const kv::Store& store, kv::MirrorRevision revision, Commands& commands) {
  commands.push_back(kv::encode_step(kv::BeginLoad{store.standby().source, revision.revision}));
  RecordSteps steps({revision.revision - 1, kv::record_sub_lease},
                    [&](std::string command) { commands.push_back(std::move(command)); });
  for (std::uint32_t sub = 0; kv::Change & change : revision.changes) steps.add({sub++, std::move(change)});
  const kv::RecordId last = steps.flush();
  commands.push_back(kv::encode_step(kv::EndLoad{last, revision.revision}));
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
  Commands commands;
  for (kv::Change& change : changes) {
    if (!open_.empty() && change.kv.mod_revision != open_.back().kv.mod_revision) {
      if (auto loss = end_revision(store, commands)) return std::move(*loss);
    }
    open_.push_back(std::move(change));
  }
  if (is_fragment || open_.empty()) return commands;
  if (auto loss = end_revision(store, commands)) return std::move(*loss);
  return commands;
}

std::optional<Loss> FollowFsm::end_revision(const kv::Store& store, Commands& commands) {
  WW_ASSERT(!open_.empty());
  WW_ASSERT_MSG(open_.front().kv.mod_revision == open_.back().kv.mod_revision, "a step holds one revision");
  kv::MirrorRevision step{open_.back().kv.mod_revision, std::exchange(open_, {})};
  if (step.revision == first_ && last_ == first_) {
    if (has_same_changes(store, step.changes)) return std::nullopt;
    return Loss{fmt::format("the source shows other changes at revision {} than the standby has", first_)};
  }
  if (step.revision != last_ + 1) {
    return Loss{fmt::format("the source's watch has a gap: revision {} came after {}", step.revision, last_)};
  }
  last_ = step.revision;
  announce_leases(store, step, commands);
  std::size_t size_bytes = 0;
  for (const kv::Change& change : step.changes) size_bytes += kv::step_bytes(change);
  if (size_bytes > entry_bytes_max_ && step.changes.size() > 1) {
    load_in_parts(store, std::move(step), commands);
  } else {
    commands.push_back(kv::encode_step(std::move(step)));
  }
  return std::nullopt;
}

bool FollowFsm::has_same_changes(const kv::Store& store, const std::vector<kv::Change>& changes) const {
  return std::ranges::all_of(changes, [&](const kv::Change& change) {
    const kv::RangeResult read = store.range({.key = change.kv.key, .range_end = {}, .revision = first_});
    const auto* own = std::get_if<kv::RangeResponse>(&read);
    if (own == nullptr) return false;
    return change.is_delete ? own->kvs.empty() : own->kvs.size() == 1 && own->kvs.front() == change.kv;
  });
}

// Asking the source for the TTL would hold every later revision up. The next poll does that.
void FollowFsm::announce_leases(const kv::Store& store, const kv::MirrorRevision& revision, Commands& commands) {
  kv::MirrorTables leases;
  for (const kv::Change& change : revision.changes) {
    const kv::LeaseId id = change.kv.lease;
    if (id == 0 || store.leases().find(id) != nullptr || !announced_.emplace(id, revision.revision).second) continue;
    leases.set.push_back(kv::encode_record(kv::lease_without_ttl(id)));
  }
  std::ranges::move(table_steps(leases), std::back_inserter(commands));
}

}  // namespace whitewater::standby
