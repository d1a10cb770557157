// SnapshotExport streams a view of the store in etcd's snapshot format, which is a bbolt database followed by its
// SHA-256. It writes nothing to disk. It reads the view twice, because the file begins with its size (bolt_writer.hpp).
// It holds the leases, users and roles in memory, but no keys. Each call does a bounded amount of work.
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
  // Runs one step of a dry run that computes the snapshot file's size, which the file's header needs. Returns the
  // number of bytes that this step generated. Call it until is_measured() is true.
  std::size_t measure_some();
  [[nodiscard]] bool is_measured() const { return layout_.has_value(); }
  // Returns the number of bytes of the database that take() has not returned yet.
  [[nodiscard]] std::uint64_t remaining_bytes() const { return remaining_bytes_; }
  // Generates and returns the next `bytes_max` bytes of the snapshot's bbolt database, or fewer at its end. Call it
  // only once is_measured() is true.
  [[nodiscard]] std::string take(std::size_t bytes_max);
  // Returns the SHA-256 that ends the file. Call it once remaining_bytes() is zero.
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

  // Generates the next pages of the snapshot's bbolt database. Returns bbolt's meta record once all pages have been
  // generated, and nullopt before that.
  std::optional<BoltMeta> write_some();
  // Writes the next batch of key records. Returns true when all have been written.
  bool write_keys();
  void write_rest();

  std::unique_ptr<kv::BackendView> view_;
  kv::StoreMeta meta_;
  Provenance provenance_;
  Tables tables_;
  Pass pass_;
  std::optional<BoltMeta> layout_;
  std::uint64_t remaining_bytes_ = 0;
  std::size_t taken_bytes_ = 0;  // The number of bytes of the writer's output that take() has already returned.
  base::Sha256 digest_;
};

}  // namespace whitewater::backup
