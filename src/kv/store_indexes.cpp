#include "kv/store_indexes.hpp"

#include "kv/auth_table.hpp"
#include "kv/digest.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"
#include "kv/quota_table.hpp"

namespace whitewater::kv {

void StoreIndexes::Standby::set(const StandbyState& changed, RecordId id) {
  state = changed;
  record = id;
  digest = digest_of(id, content_of(encode_standby(state)));
}

StoreIndexes::StoreIndexes()
    : keys(std::make_unique<KeyIndex>()),
      leases(std::make_unique<LeaseTable>()),
      auth(std::make_unique<AuthTable>()),
      quotas(std::make_unique<QuotaTable>()),
      standby(std::make_unique<Standby>()) {}
StoreIndexes::StoreIndexes(StoreIndexes&&) noexcept = default;
StoreIndexes& StoreIndexes::operator=(StoreIndexes&&) noexcept = default;
StoreIndexes::~StoreIndexes() = default;

const char* StoreIndexes::restore(const CheckedRecord& checked, RecordId id, Revision compacted) const {
  if (checked.problem != nullptr) return checked.problem;
  if (checked.auth) return auth->restore(*checked.auth, id);
  if (checked.quota) return quotas->restore(*checked.quota, id);
  if (checked.lease) return leases->restore(*checked.lease, id);
  if (checked.standby) {
    if (standby->record != RecordId()) return "the state of a standby twice";
    standby->set(*checked.standby, id);
    return nullptr;
  }
  const RecordView& record = checked.record;
  const IndexEntry* key =
      keys->restore(record.key, id, {record.create_revision, record.version}, record.value.size(), compacted);
  if (key != nullptr) leases->attach(*key, record.lease);
  return nullptr;
}

}  // namespace whitewater::kv
