// SnapshotFile reads a snapshot of Whitewater or of etcd 3.4 to 3.7. It also reads the database in etcd's data
// directory, which has the same format without the SHA-256 at the end. It does I/O only through Input, and throws
// base::FatalError (corrupt) if the file cannot be used.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "backup/bolt_reader.hpp"
#include "backup/history.hpp"

namespace whitewater::backup {

enum class Digest : std::uint8_t {
  required,
  optional,  // The SHA-256 is verified only if the file has one.
};

enum class CorruptAlarm : std::uint8_t { refuses, is_ignored };

class SnapshotFile final : public History {
 public:
  // Opens and validates the snapshot. If it ends in a SHA-256, the constructor reads the whole file to verify it.
  SnapshotFile(std::unique_ptr<Input> file, Digest digest, const Progress& progress,
               CorruptAlarm alarm = CorruptAlarm::refuses);

  [[nodiscard]] bool has_digest() const;
  // Returns the index of the last Raft log entry that was applied to this snapshot.
  [[nodiscard]] base::Index applied_index() const { return applied_; }
  // Returns the ids of the etcd members that the file lists.
  [[nodiscard]] std::vector<std::uint64_t> members() const;
  // Returns which cluster saved the snapshot, and when. Returns nullopt for a file from etcd or from an earlier version
  // of Whitewater.
  [[nodiscard]] const std::optional<Provenance>& provenance() const { return provenance_; }
  // Returns the ids of the etcd members that had a CORRUPT alarm when this snapshot was taken. The snapshot may come
  // from one of them, but it does not record which member wrote it.
  [[nodiscard]] std::vector<std::uint64_t> corrupt_members() const;
  // Returns whether this snapshot comes from a fenced etcd cluster. When a Whitewater standby takes over from etcd, it
  // blocks etcd's writes by raising a CORRUPT alarm for a made-up member id.
  [[nodiscard]] bool is_fenced() const;
  void check_no_corrupt_alarm() const;

  [[nodiscard]] const std::string& name() const override { return file_->name(); }
  [[nodiscard]] std::uint64_t size_bytes() const override { return file_->size_bytes(); }
  [[nodiscard]] kv::Revision compacted() const override { return compacted_; }
  [[nodiscard]] Tables tables() const override;
  kv::Revision read(const Visit& visit) const override;

 private:
  void check_digest(const Progress& progress) const;
  void read_marks();

  std::unique_ptr<Input> file_;
  std::unique_ptr<BoltReader> bolt_;
  base::Index applied_;
  std::optional<Provenance> provenance_;
  kv::Revision compacted_ = -1;
};

}  // namespace whitewater::backup
