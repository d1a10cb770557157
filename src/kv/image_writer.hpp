// ImageWriter serializes the store's in-memory indexes into an image, a file that speeds up the next startup. The
// writer works in short steps, and the store keeps running between them. Changes made after the given ImagePoint are
// omitted. No compaction may remove records until the writer has finished. ImageKeeper owns the writer and uses it on
// the store's thread. The writer does no I/O.
#pragma once

#include <initializer_list>
#include <limits>
#include <string>
#include <string_view>
#include <utility>

#include "kv/image_format.hpp"
#include "kv/store_indexes.hpp"

namespace whitewater::kv {

class IndexEntry;

class ImageWriter {
 public:
  ImageWriter(std::string_view owner, ImagePoint point);

  // Serializes about `units` more records. Returns true once nothing is left.
  [[nodiscard]] bool write_some(const StoreIndexes& indexes, std::size_t units);
  // Finishes the serialized key index, and records the store's current applied index in it. A key that was overwritten
  // during serialization is saved incompletely, and startup must complete it from the key's newer records. Startup
  // therefore rejects the output if the store has not reached `applied`, because those records may be missing.
  void end(Index applied);
  // Returns true if complete blocks are ready for take_bytes().
  [[nodiscard]] bool has_bytes() const { return !sealed_.empty(); }
  [[nodiscard]] std::string take_bytes() { return std::exchange(sealed_, {}); }

 private:
  enum class Stage : std::uint8_t { keys, leases, rest, done };

  [[nodiscard]] bool write_keys(const StoreIndexes& indexes, std::size_t units);
  void write_key(std::string_view key);
  void write_record(const IndexEntry& entry, std::size_t position, const LeaseTable& leases);
  [[nodiscard]] bool write_leases(const LeaseTable& leases, std::size_t units);
  void write_rest(const StoreIndexes& indexes);
  void write_table_record(RecordId id);
  void write_item(ImageItem kind, std::initializer_list<std::uint64_t> numbers, std::string_view bytes = {});
  void seal();

  ImagePoint point_;
  Stage stage_ = Stage::keys;
  std::string next_key_;
  // The number of revisions of the key `next_key_` that are already in the saved key index. Saving resumes with the
  // next one.
  std::size_t next_mark_ = 0;
  std::string last_key_;  // The last key that was written.
  LeaseId next_lease_ = std::numeric_limits<LeaseId>::min();
  std::string block_;
  std::uint32_t checksum_ = 0;
  std::string sealed_;
};

}  // namespace whitewater::kv
