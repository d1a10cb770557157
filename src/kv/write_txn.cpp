#include "kv/write_txn.hpp"

#include <limits>

#include "base/assert.hpp"
#include "kv/store.hpp"

namespace whitewater::kv {

WriteTxn::WriteTxn(KeyIndex& index, LeaseTable& leases, QuotaTable& quotas, RecordOverlay& records,
                   StoreCounters& counters, Revision current)
    : index_(index), leases_(leases), quotas_(quotas), records_(records), counters_(counters) {
  WW_ASSERT(current < std::numeric_limits<Revision>::max());
  next_ = {current + 1, 0};
}

RecordId WriteTxn::next_id() {
  WW_ASSERT(next_.sub < record_sub_lease - 1);
  return {next_.main, next_.sub++};
}

bool WriteTxn::lacks_key_for(const PutRequest& request) const {
  return (request.ignore_value || request.ignore_lease) && index_.find_alive(request.key) == nullptr;
}

void WriteTxn::put(const PutRequest& request, std::string_view given_value, WorkBudget& budget) {
  KeyValue previous;
  if (request.ignore_value || request.ignore_lease) {
    const IndexEntry* entry = index_.find_alive(request.key);
    WW_ASSERT(entry != nullptr);
    previous = records_.read_key_value(entry->newest());
    budget.on_record_read(size_bytes(previous));
  }
  const RecordId id = next_id();
  const std::string_view value = request.ignore_value ? previous.value : given_value;
  const LeaseId lease = request.ignore_lease ? previous.lease : request.lease;
  if (has_quotas()) count_for_quotas(request.key, KeyUsage::of_pair(request.key.size(), value.size()));
  const IndexEntry& entry = index_.put(request.key, id, value.size());
  leases_.attach(entry, lease);
  records_.add(id, encode_record({.tombstone = false,
                                  .key = request.key,
                                  .create_revision = entry.outcome().create_revision,
                                  .version = entry.outcome().version,
                                  .lease = lease,
                                  .value = value}));
  ++counters_.puts;
  counters_.put_bytes += request.key.size() + given_value.size();
  budget.on_record_written(request.key.size() + value.size());
}

void WriteTxn::remove(const IndexEntry& entry, WorkBudget& budget) {
  const RecordId id = next_id();
  if (has_quotas()) count_for_quotas(entry.key(), {});
  const bool is_removed = index_.remove(entry.key(), id);
  WW_ASSERT(is_removed);
  leases_.attach(entry, 0);
  records_.add_tombstone(id, entry);
  ++counters_.deletes;
  budget.on_record_written(entry.key().size());
}

bool WriteTxn::follows_from_keys(const Change& change) const {
  const IndexEntry* entry = index_.find_alive(change.kv.key);
  if (change.is_delete) return entry != nullptr;
  const PutOutcome before = entry != nullptr ? entry->outcome() : PutOutcome{next_.main, 0};
  return change.kv.create_revision == before.create_revision && change.kv.version == before.version + 1;
}

void WriteTxn::mirror(const Change& change, WorkBudget& budget) {
  if (!change.is_delete)
    return put({.key = change.kv.key, .value = {}, .lease = change.kv.lease}, change.kv.value, budget);
  if (const IndexEntry* entry = index_.find_alive(change.kv.key)) remove(*entry, budget);
}

void WriteTxn::restore(RecordId id, const RecordView& record) {
  if (has_quotas()) {
    count_for_quotas(record.key,
                     record.tombstone ? KeyUsage() : KeyUsage::of_pair(record.key.size(), record.value.size()));
  }
  const IndexEntry* entry =
      index_.restore(record.key, id, {record.create_revision, record.version}, record.value.size(), -1);
  WW_ASSERT(entry != nullptr);
  leases_.attach(*entry, record.lease);
  records_.add(id, encode_record(record));
  ++(record.tombstone ? counters_.deletes : counters_.puts);
  counters_.put_bytes += record.tombstone ? 0 : record.key.size() + record.value.size();
}

void WriteTxn::count_for_quotas(std::string_view key, KeyUsage after) {
  QuotaTable::Entry* innermost = quotas_.innermost(key);
  if (innermost == nullptr) return;
  after -= usage_of(index_.find(key));
  quotas_.add_use(innermost, after);
}

bool WriteTxn::delete_some(std::string& cursor, const KeyRange& range, WorkBudget& budget) {
  return index_.scan(cursor, range, budget, [&](const IndexEntry& entry) {
    if (entry.is_alive()) remove(entry, budget);
    return true;
  });
}

bool WriteTxn::delete_some(const LeaseTable::Entry& lease, WorkBudget& budget) {
  while (!lease.keys.empty() && !budget.is_spent()) {
    const IndexEntry* entry = index_.find_alive(*lease.keys.begin());
    WW_ASSERT(entry != nullptr);
    remove(*entry, budget);
  }
  return lease.keys.empty();
}

}  // namespace whitewater::kv
