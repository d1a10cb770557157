// TableChanges: what the entries between the states of two stores may have done to leases, users, roles and quotas. The record of a
// key stays until a compaction, but one of these is erased when it changes, and its end leaves no trace. So only the log
// tells whether two stores have the same of them in a range. Pure.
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

  // In the order of the log.
  void add(const core::Entry& entry);

  // What has become of a record that the earlier store has. `erased` may rest on an assumption; see fits_later().
  [[nodiscard]] Fate fate_of(std::string_view record);
  // The later store, put together by fate_of(), confirms what that has assumed.
  [[nodiscard]] bool fits_later(const kv::Store& store) const;
  // The earlier store, filled with records of the later one, has every record that the entries have erased.
  [[nodiscard]] bool fits_earlier(const kv::Store& store) const;

 private:
  struct OfLease {
    bool is_renewed = false;
    bool is_marked = false;
    bool is_revoked = false;
    bool is_revoked_by_client = false;  // which may be refused while auth is enabled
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
