// SnapshotFile: reads a snapshot of Whitewater or of etcd 3.4 to 3.7, or the database in etcd's data directory, which is
// the same without the SHA-256 at its end. Pure; a file that cannot be used leaves as base::FatalError (corrupt).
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
  optional,  // checked if the file has one
};

enum class CorruptAlarm : std::uint8_t { refuses, is_ignored };

class SnapshotFile final : public History {
 public:
  // Reads the whole file if it has a digest.
  SnapshotFile(std::unique_ptr<Input> file, Digest digest, const Progress& progress,
               CorruptAlarm alarm = CorruptAlarm::refuses);

  [[nodiscard]] bool has_digest() const;
  // The last entry of the Raft log that the file holds.
  [[nodiscard]] base::Index applied_index() const { return applied_; }
  // The ids of etcd's members.
  [[nodiscard]] std::vector<std::uint64_t> members() const;
  // Nothing in the file of an etcd, or of an earlier version.
  [[nodiscard]] const std::optional<Provenance>& provenance() const { return provenance_; }
  // The members that etcd has marked CORRUPT. The file does not say which member it is from.
  [[nodiscard]] std::vector<std::uint64_t> corrupt_members() const;
  // One of these alarms is a standby's fence.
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
