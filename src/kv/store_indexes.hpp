// What a store keeps in memory about its records. Pure.
#pragma once

#include <memory>

#include "kv/record.hpp"
#include "kv/standby_record.hpp"

namespace whitewater::kv {

class AuthTable;
class KeyIndex;
class LeaseTable;
class QuotaTable;

struct StoreIndexes {
  struct Standby {
    void set(const StandbyState& changed, RecordId id);

    StandbyState state;
    RecordId record;  // zero: there is none, and the digest is zero too
    std::uint64_t digest = 0;
  };

  StoreIndexes();  // of an empty store
  StoreIndexes(StoreIndexes&&) noexcept;
  StoreIndexes& operator=(StoreIndexes&&) noexcept;
  ~StoreIndexes();

  // Enters a record of the backend; they come in ascending order. Returns what is wrong with it; null: nothing.
  [[nodiscard]] const char* restore(const CheckedRecord& checked, RecordId id, Revision compacted) const;

  std::unique_ptr<KeyIndex> keys;
  std::unique_ptr<LeaseTable> leases;
  std::unique_ptr<AuthTable> auth;
  std::unique_ptr<QuotaTable> quotas;
  std::unique_ptr<Standby> standby;
};

}  // namespace whitewater::kv
