// Remains gives access to the records that can still be read from a possibly damaged store, for a repair or a
// comparison. It shows one fixed state of the store, and any thread may read it. The code in src/repair decides which
// records may be combined with those of another store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <limits>
#include <memory>
#include <string>
#include <string_view>

#include "kv/backend.hpp"

namespace whitewater::kv {

// A sentinel that is greater than every record id.
inline constexpr RecordId end_of_records{std::numeric_limits<Revision>::max(), record_sub_meta};

// The size of the header before each record in a RecordPiece. The header holds the record's id and its length.
inline constexpr std::size_t record_header_bytes = record_name_bytes + sizeof(std::uint32_t);

// The result of Remains::read(). It contains every record with an id in (after, upto], where `after` is the argument of
// that call.
struct RecordPiece {
  // The records in ascending order, encoded as in a snapshot chunk. Each is u64 main, u32 sub, blob.
  std::string records;
  RecordId upto;
  // If reading stopped at damaged data, this is the highest record id that the damage may affect. Any number of records
  // may be lost between the last complete id, `upto`, and this one. It is zero if no damage was met.
  RecordId hole_upto;
  bool operator==(const RecordPiece&) const = default;
};

void append_record(std::string& records, RecordId id, std::string_view bytes);
// Calls `visit` for each record in `records`. Returns false if `records` is malformed, after visiting only the records
// before the error.
[[nodiscard]] bool for_each_record(std::string_view records,
                                   const std::function<void(RecordId, std::string_view)>& visit);

class Remains {
 public:
  virtual ~Remains() = default;

  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // Reads the records after `after` until it reaches `upto`, an unreadable range (a hole), or about `bytes_max` bytes.
  // `after` must be less than `upto`. Every call either makes progress or reports a hole. The result exceeds
  // `bytes_max` only if it consists of a single record.
  //
  // A hole never extends past `upto`, and another hole may follow directly after it. A record that does not decode
  // counts as a hole.
  [[nodiscard]] virtual RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const = 0;
};

// Wraps a view of a store that is believed to be intact. The result's read() never reports an unreadable range. It
// throws StoreDamage instead, as the view does.
[[nodiscard]] std::unique_ptr<Remains> remains_of(std::unique_ptr<BackendView> view);

}  // namespace whitewater::kv
