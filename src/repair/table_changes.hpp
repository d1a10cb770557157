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
  // or quota. `record` must come from a store that has not applied those entries. The result assumes that no lease
  // command was refused, which the caller must verify afterwards with fits_later().
  [[nodiscard]] Fate fate_of(std::string_view record);
  // Returns whether the results of fate_of() can be trusted. They cannot if a lease command may have been refused, for
  // example because `store` has auth enabled. `store` must have applied the log entries passed to add().
  [[nodiscard]] bool fits_later(const kv::Store& store) const;
  // Call this if `store` was repaired with records from a more recent store. The entries passed to add() must be those
  // between the two stores' applied indexes. Returns false if those entries may have erased a lease, user, role or
  // quota record that `store` needs.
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
