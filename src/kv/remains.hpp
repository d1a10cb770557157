// Remains: the records of a store that may be damaged, as far as they can be read, for a repair or a comparison. They show
// one state of the store, which does not change. Any thread may read them. What may be combined with the records of
// another store is decided in src/repair.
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

// Greater than every record id.
inline constexpr RecordId end_of_records{std::numeric_limits<Revision>::max(), record_sub_meta};

// A record's id and the length of its bytes.
inline constexpr std::size_t record_header_bytes = record_name_bytes + sizeof(std::uint32_t);

// Every record of (after, upto], where `after` is what was asked for.
struct RecordPiece {
  std::string records;  // ascending; each u64 main, u32 sub, blob, as in a snapshot's chunk
  RecordId upto;
  // Beyond `upto` if (upto, hole_upto] cannot be read; else zero. The hole may hide any number of records.
  RecordId hole_upto;
  bool operator==(const RecordPiece&) const = default;
};

void append_record(std::string& records, RecordId id, std::string_view bytes);
// False: `records` are malformed, and only those before the fault were visited.
[[nodiscard]] bool for_each_record(std::string_view records,
                                   const std::function<void(RecordId, std::string_view)>& visit);

class Remains {
 public:
  virtual ~Remains() = default;

  [[nodiscard]] virtual StoreMeta meta() const = 0;
  // From `after` on: until `upto`, a hole, or about `bytes_max`. It gets further, or names a hole. `after` < `upto`.
  // The records exceed `bytes_max` only if there is just one. A hole ends at `upto` at the latest, and the next one may
  // follow right after it. A record that does not decode is a hole.
  [[nodiscard]] virtual RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const = 0;
};

// Of a store that is believed to be whole. Its read() names no hole: it throws StoreDamage, as the view does.
[[nodiscard]] std::unique_ptr<Remains> remains_of(std::unique_ptr<BackendView> view);

}  // namespace whitewater::kv
