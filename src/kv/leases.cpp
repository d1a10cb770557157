#include "kv/leases.hpp"

#include "base/assert.hpp"
#include "kv/digest.hpp"
#include "kv/index_entry.hpp"

namespace whitewater::kv {
namespace {

std::uint64_t digest_of_lease(const LeaseTable::Entry& entry) {
  const Lease& lease = entry.lease;
  if (lease.id == 0) return 0;
  std::uint64_t content = lease.mark;
  for (const std::int64_t number : {lease.id, lease.ttl_seconds, lease.remaining_seconds}) {
    content = mix(content) + static_cast<std::uint64_t>(number);
  }
  return digest_of(entry.record, content);
}

}  // namespace

const LeaseTable::Entry* LeaseTable::find(LeaseId id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : found->second;
}

void LeaseTable::prefetch(std::span<const LeaseId> ids) const {
  for (const LeaseId id : ids) {
    if (const Entry* entry = find(id)) {
      __builtin_prefetch(&entry->lease);
      __builtin_prefetch(&entry->record);
    }
  }
}

LeaseTable::Entry& LeaseTable::entry_of(LeaseId id) {
  Entry*& entry = by_id_[id];
  if (entry == nullptr) entry = &leases_[id];
  return *entry;
}

std::uint64_t LeaseTable::memory_bytes() const {
  constexpr std::uint64_t lease_bytes = 320;
  // An attached key takes one node in Entry::keys and one node in attached_.
  constexpr std::uint64_t attachment_bytes = 96;
  return leases_.size() * lease_bytes + attached_.size() * attachment_bytes;
}

void LeaseTable::set(const Lease& lease, RecordId record) {
  WW_ASSERT(lease.id != 0);
  Entry& entry = entry_of(lease.id);
  digest_ -= digest_of_lease(entry);
  entry.lease = lease;
  entry.record = record;
  digest_ += digest_of_lease(entry);
}

void LeaseTable::remove(LeaseId id) {
  const auto found = leases_.find(id);
  WW_ASSERT(found != leases_.end());
  WW_ASSERT_MSG(found->second.keys.empty(), "the keys of a lease are deleted before it");
  digest_ -= digest_of_lease(found->second);
  by_id_.erase(id);
  leases_.erase(found);
}

void LeaseTable::attach(const IndexEntry& key, LeaseId id) {
  if (key.has_lease()) {
    const auto attached = attached_.find(&key);
    WW_ASSERT(attached != attached_.end());
    if (attached->second == id) return;
    detach(attached);
  }
  key.set_has_lease(id != 0);
  if (id == 0) return;
  const bool is_new = entry_of(id).keys.insert(key.key()).second;
  WW_ASSERT(is_new);
  attached_.emplace(&key, id);
}

LeaseId LeaseTable::lease_of(const IndexEntry& key) const { return key.has_lease() ? attached_.at(&key) : 0; }

void LeaseTable::detach(Attached::iterator attached) {
  const auto old = leases_.find(attached->second);
  WW_ASSERT(old != leases_.end());
  const auto place = old->second.keys.find(attached->first->key());
  WW_ASSERT(place != old->second.keys.end());
  attached_.erase(attached);
  old->second.keys.erase(place);
  if (old->second.keys.empty() && old->second.lease.id == 0) remove(old->first);
}

const char* LeaseTable::restore(const Lease& lease, RecordId id) {
  const Entry* known = find(lease.id);
  if (known != nullptr && known->lease.id != 0) return "a lease twice";
  set(lease, id);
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
  std::uint64_t digest = 0;
  for (const auto& [id, entry] : leases_) {
    WW_ASSERT(entry.lease.id == id);
    keys += entry.keys.size();
    digest += digest_of_lease(entry);
  }
  WW_ASSERT(digest == digest_);
  WW_ASSERT(keys == attached_.size());
  WW_ASSERT(by_id_.size() == leases_.size());
}

}  // namespace whitewater::kv
