// SnapshotExport: a view of the store as etcd's snapshot file: a bbolt database, and then its SHA-256. Nothing is
// written to a disk. It reads the view twice, because the file begins with its size (bolt_writer.hpp). Holds the leases,
// users and roles in memory, and no key. Pure; each call does bounded work.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "backup/bolt_writer.hpp"
#include "backup/history.hpp"
#include "base/sha256.hpp"
#include "kv/backend.hpp"

namespace whitewater::backup {

class SnapshotExport {
 public:
  SnapshotExport(std::unique_ptr<kv::BackendView> view, Provenance provenance);

  [[nodiscard]] const kv::StoreMeta& meta() const { return meta_; }
  // The first pass. Returns how many bytes it has gone on by; call it until is_measured().
  std::size_t measure_some();
  [[nodiscard]] bool is_measured() const { return layout_.has_value(); }
  // Of the database that take() has not returned yet.
  [[nodiscard]] std::uint64_t remaining_bytes() const { return remaining_bytes_; }
  // The second pass: the next `bytes_max` bytes of the database, or its rest.
  [[nodiscard]] std::string take(std::size_t bytes_max);
  // The end of the file, once no bytes remain.
  [[nodiscard]] std::string take_digest();

 private:
  enum class Stage : std::uint8_t { keys, leases, users, roles, rest };
  struct Pass {
    BoltWriter writer;
    Stage stage = Stage::keys;
    kv::RecordId position;
    kv::Revision last_change = 1;
    std::optional<std::uint64_t> last_lease;
    std::optional<std::string> last_name;
  };

  // Returns the file's meta record at the end of the pass.
  std::optional<BoltMeta> write_some();
  // True when the bucket has ended.
  bool write_keys();
  void write_rest();

  std::unique_ptr<kv::BackendView> view_;
  kv::StoreMeta meta_;
  Provenance provenance_;
  Tables tables_;
  Pass pass_;
  std::optional<BoltMeta> layout_;
  std::uint64_t remaining_bytes_ = 0;
  std::size_t taken_bytes_ = 0;  // of the writer's output
  base::Sha256 digest_;
};

}  // namespace whitewater::backup
