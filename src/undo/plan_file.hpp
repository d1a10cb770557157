// The file in which `whitewater undo` saves its planned writes before it performs any. It holds each key with its old
// and its new value, so the undo can be resumed or reverted without the cluster's history. This code does no I/O of its
// own, and throws base::FatalError for an unusable file. All integers are little-endian.
//
// File: the line "whitewater undo", u8 format (1); the values; the index; u64 offset and u32 CRC-32C of the index.
// Index: u64 cluster id, u64 revision to restore, u64 number of steps; the steps (one per key), sorted by key.
// Step: u32 key size, u64 create revision, a Side for the old value, a Side for the new value, the key.
// Side: u64 mod revision (0: the key does not exist), u64 offset and u32 size of the value, 16 bytes of its SHA-256.
#pragma once

#include "backup/input.hpp"
#include "undo/difference.hpp"

namespace whitewater::undo {

struct SavedPlan {
  base::ClusterId cluster;
  kv::Revision point = 0;
  std::vector<Difference> steps;
};

class PlanWriter {
 public:
  // `append` receives the file's content in consecutive chunks.
  explicit PlanWriter(std::function<void(std::string_view)> append);

  // Appends a value to the file and returns its offset.
  [[nodiscard]] std::uint64_t add_value(std::string_view value);
  void finish(base::ClusterId cluster, kv::Revision point, const std::vector<Difference>& steps);

 private:
  void add(std::string_view bytes);

  std::function<void(std::string_view)> append_;
  std::string pending_;
  std::uint64_t size_bytes_ = 0;
};

[[nodiscard]] SavedPlan read_plan(const backup::Input& file);
// Reads into `out` the value that `whitewater undo` saved in `file` at the offset `side.saved_at`. Throws if the
// value's hash does not match `side.digest`.
void read_saved_value(const backup::Input& file, const Side& side, std::string& out);

}  // namespace whitewater::undo
