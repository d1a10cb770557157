// A repair may combine the records of two stores that have applied the log up to different indexes. That is simple for
// keys, whose records stay until a compaction. But the record of a lease, user, role or quota is erased without a trace
// when it changes or is removed. TableChanges reads the log entries between the two indexes to find out which of those
// records they have erased. The class does no I/O.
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

  // Returns whether a lease, user, role or quota record survives the log entries passed to add(). `record` must come
  // from a store that has not applied them. For a lease that a client revoked, the function assumes that auth was off
  // and the revocation succeeded; fits_later() checks that.
  [[nodiscard]] Fate fate_of(std::string_view record);
  // fate_of() assumes that the lease commands in the log entries passed to add() were not refused. Returns whether
  // `store`, which has the state after those entries, confirms that.
  [[nodiscard]] bool fits_later(const kv::Store& store) const;
  // `store` has the state before the log entries passed to add(), but was partly filled from a store that had applied
  // them. Returns whether it is certain to have every lease, user, role and quota record that those entries may have
  // erased.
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
