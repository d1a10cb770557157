// StoreIndexes holds the in-memory indexes that a store builds from its records. It does no I/O.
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
    // The id of the record in which `state` is stored. If `state` has never been stored, this id and `digest` are zero.
    RecordId record;
    std::uint64_t digest = 0;
  };

  StoreIndexes();  // Creates the indexes of an empty store.
  StoreIndexes(StoreIndexes&&) noexcept;
  StoreIndexes& operator=(StoreIndexes&&) noexcept;
  ~StoreIndexes();

  // Adds a record from the backend to the indexes. Records must be added in ascending order. Returns a description of
  // the problem if the record is invalid, and null otherwise.
  [[nodiscard]] const char* restore(const CheckedRecord& checked, RecordId id, Revision compacted) const;

  std::unique_ptr<KeyIndex> keys;
  std::unique_ptr<LeaseTable> leases;
  std::unique_ptr<AuthTable> auth;
  std::unique_ptr<QuotaTable> quotas;
  std::unique_ptr<Standby> standby;
};

}  // namespace whitewater::kv
