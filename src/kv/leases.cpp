#include "kv/leases.hpp"

#include "base/assert.hpp"
#include "kv/auth_table.hpp"
#include "kv/index.hpp"

namespace whitewater::kv {

const LeaseTable::Entry* LeaseTable::find(LeaseId id) const {
  const auto found = leases_.find(id);
  return found == leases_.end() ? nullptr : &found->second;
}

void LeaseTable::set(const Lease& lease, RecordId record) {
  WW_ASSERT(lease.id != 0);
  Entry& entry = leases_[lease.id];
  entry.lease = lease;
  entry.record = record;
}

void LeaseTable::remove(LeaseId id) {
  const auto found = leases_.find(id);
  WW_ASSERT(found != leases_.end());
  WW_ASSERT_MSG(found->second.keys.empty(), "the keys of a lease are deleted before it");
  leases_.erase(found);
}

void LeaseTable::attach(std::string_view key, LeaseId id) {
  const auto attached = attached_.empty() ? attached_.end() : attached_.find(key);
  if (attached != attached_.end()) {
    if (attached->second == id) return;
    detach(attached);
  }
  if (id == 0) return;
  const auto [place, is_new] = leases_[id].keys.emplace(key);
  WW_ASSERT(is_new);
  attached_.emplace(*place, id);
}

void LeaseTable::detach(Attached::iterator attached) {
  const auto old = leases_.find(attached->second);
  WW_ASSERT(old != leases_.end());
  const auto place = old->second.keys.find(attached->first);
  WW_ASSERT(place != old->second.keys.end());
  attached_.erase(attached);  // first: it points to the bytes that go next
  old->second.keys.erase(place);
  if (old->second.keys.empty() && old->second.lease.id == 0) leases_.erase(old);
}

const char* LeaseTable::restore(const CheckedRecord& checked, RecordId id) {
  if (!checked.lease) {
    attach(checked.record.key, checked.record.lease);
    return nullptr;
  }
  const Entry* known = find(checked.lease->id);
  if (known != nullptr && known->lease.id != 0) return "a lease twice";
  set(*checked.lease, id);
  return nullptr;
}

const char* LeaseTable::check_restored() const {
  for (const auto& [id, entry] : leases_) {
    if (entry.lease.id == 0) return "a key of a lease that is not there";
  }
  return nullptr;
}

void LeaseTable::check_basic() const {
  std::size_t keys = 0;
  for (const auto& [id, entry] : leases_) {
    WW_ASSERT(entry.lease.id == id);
    keys += entry.keys.size();
  }
  WW_ASSERT(keys == attached_.size());
}

const char* restore(const CheckedRecord& checked, RecordId id, Revision compacted, KeyIndex& keys, LeaseTable& leases,
                    AuthTable& auth) {
  if (checked.auth) return auth.restore(*checked.auth, id);
  if (!checked.lease) {
    const RecordView& record = checked.record;
    keys.restore(record.key, id, {record.create_revision, record.version}, record.value.size(), compacted);
  }
  return leases.restore(checked, id);
}

}  // namespace whitewater::kv
