// TableChanges summarizes what the log entries between the states of two stores may have done to leases, users, roles
// and quotas. A key's record stays until a compaction, but a record of these kinds is erased without a trace when it
// changes or is removed. Only the log therefore shows whether two stores have the same such records in a range. The
// class does no I/O.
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

  // Returns whether the entries have kept or erased a record of the earlier store. The result `erased` may rest on an
  // assumption, which fits_later() checks.
  [[nodiscard]] Fate fate_of(std::string_view record);
  // Returns whether the later store, which was assembled with the help of fate_of(), confirms the assumptions that
  // fate_of() made.
  [[nodiscard]] bool fits_later(const kv::Store& store) const;
  // Returns whether the earlier store, whose gaps were filled from the later one, still has every record that the
  // entries may have erased.
  [[nodiscard]] bool fits_earlier(const kv::Store& store) const;

 private:
  struct OfLease {
    bool is_renewed = false;
    bool is_marked = false;
    bool is_revoked = false;
    // Whether a client requested a revocation. The store may have refused it if auth is enabled.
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
