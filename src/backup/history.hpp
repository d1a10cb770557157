// History: a store as a backup holds it: the changes of the keys in their order, and the leases, users, roles and quotas at the
// end. A snapshot file is one (snapshot_file.hpp), and so is a snapshot with increments (chain.hpp). Pure.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>

#include "base/ids.hpp"
#include "kv/record.hpp"

namespace whitewater::backup {

// Which cluster has saved a snapshot, and when by the clock of its member.
struct Provenance {
  base::ClusterId cluster;
  std::chrono::sys_seconds time;
};

// Everything of a store but its keys. The key that signs tokens is never a part of it.
struct Tables {
  std::map<std::uint64_t, kv::Lease> leases;  // by their ids without sign, as etcd sorts them
  kv::AuthSettings auth;
  std::map<std::string, kv::User> users;
  std::map<std::string, kv::Role> roles;
  std::map<std::string, kv::Quota> quotas;

  // The bytes of a record of the store that is no key's. False when they do not decode.
  [[nodiscard]] bool apply(std::string_view record, bool is_removal = false);
};

class History {
 public:
  using Visit = std::function<void(kv::RecordId, const kv::RecordView&)>;

  virtual ~History() = default;

  // For messages.
  [[nodiscard]] virtual const std::string& name() const = 0;
  // About what read() visits.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // -1: never compacted. Records that this compaction has made obsolete may still be there.
  [[nodiscard]] virtual kv::Revision compacted() const = 0;
  [[nodiscard]] virtual Tables tables() const = 0;
  // Visits the records of the keys in ascending order, the same at each call. Returns the store's revision.
  virtual kv::Revision read(const Visit& visit) const = 0;
};

}  // namespace whitewater::backup
