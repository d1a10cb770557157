// A repair may combine the records of two stores that have applied the log up to different indexes. That is simple for
// keys, whose records stay until a compaction. But the record of a lease, user, role or quota is erased without a trace
// when it changes or is removed. TableChanges reads the log entries between the two indexes, and works out which
// records were erased in that interval. The class does no I/O.
#pragma once

#include <map>
#include <string_view>
#include <vector>

#include "core/types.hpp"
#include "kv/store.hpp"

namespace whitewater::repair {

class TableChanges {
 public:
  enum class Fate : std::uint8_t { kept, erased, unknown };

  // Records the effects of one entry. Entries must be added in log order.
  void add(const core::Entry& entry);

  // Returns whether applying the log entries passed to add() would keep or erase `record`, a stored lease, user, role
  // or quota. `record` must come from a store that has not applied those entries. A client's request to revoke a lease
  // is assumed to have succeeded. With auth enabled it might have been denied, so call fits_later() afterwards.
  [[nodiscard]] Fate fate_of(std::string_view record);
  // Returns whether the results of fate_of() can be trusted. They assume that no lease command was refused, for example
  // for lack of permission. `store` must have applied the log entries passed to add(), and its state shows whether a
  // refusal was possible.
  [[nodiscard]] bool fits_later(const kv::Store& store) const;
  // Returns whether the repaired `store` is certain to have all its lease, user, role and quota records. Call this if
  // some of its records came from a newer store. The log entries passed to add() are those that only the newer store
  // has applied, and they may have erased such records there.
  [[nodiscard]] bool fits_earlier(const kv::Store& store) const;

 private:
  struct OfLease {
    bool is_renewed = false;
    bool is_marked = false;
    bool is_revoked = false;
    // Whether a client asked to revoke this lease. With auth enabled, the request may have been denied, so the lease
    // may still exist.
    bool is_revoked_by_client = false;
    std::vector<std::uint64_t> expiry_marks;
    std::vector<kv::Lease> checkpoints;
  };

  void add_revoke(const kv::RevokeLease& revoke, const kv::Actor& actor);

  std::map<kv::LeaseId, OfLease> leases_;
  bool has_auth_change_ = false;
  bool has_quota_change_ = false;
  bool has_standby_step_ = false;
  bool assumes_no_auth_ = false;
};

}  // namespace whitewater::repair
