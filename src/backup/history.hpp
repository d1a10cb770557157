// History is the interface to a store as a backup holds it: the key changes in order, and the final state of the
// leases, users, roles and quotas. It is implemented by a snapshot file (snapshot_file.hpp) and by a snapshot with
// increments (chain.hpp). It does no I/O itself.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "base/ids.hpp"
#include "kv/record.hpp"

namespace whitewater::backup {

// Records which cluster saved a snapshot, and at what time according to the clock of the member that saved it.
struct Provenance {
  base::ClusterId cluster;
  std::chrono::sys_seconds time;
};

// All data of a store other than its keys. It never includes the key that signs auth tokens.
struct Tables {
  // The leases, keyed by their ids as unsigned numbers, which is the order in which etcd stores them.
  std::map<std::uint64_t, kv::Lease> leases;
  kv::AuthSettings auth;
  std::map<std::string, kv::User> users;
  std::map<std::string, kv::Role> roles;
  std::map<std::string, kv::Quota> quotas;

  // Applies an encoded store record that describes a lease, user, role, quota or the auth settings. Returns false if
  // the record cannot be decoded.
  [[nodiscard]] bool apply(std::string_view record, bool is_removal = false);
};

class History {
 public:
  using Visit = std::function<void(kv::RecordId, const kv::RecordView&)>;

  virtual ~History() = default;

  // Returns the name to use for this history in messages.
  [[nodiscard]] virtual const std::string& name() const = 0;
  // Returns the approximate number of bytes that read() visits.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Returns the revision of the last compaction, or -1 if there was none. read() may still visit records that this
  // compaction has made obsolete.
  [[nodiscard]] virtual kv::Revision compacted() const = 0;
  [[nodiscard]] virtual Tables tables() const = 0;
  // Visits the key records in revision order, and returns the store's revision. Every call visits the same records.
  virtual kv::Revision read(const Visit& visit) const = 0;
};

}  // namespace whitewater::backup
