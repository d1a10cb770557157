// What a cluster and a backup both give: the keys at one revision, and the changes between two. Whatever cannot be read
// leaves as base::FatalError.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/increment.hpp"
#include "undo/selection.hpp"

namespace whitewater::undo {

// Who waits for the work. Its first two functions are called often, and may throw to end the work.
struct Observer {
  backup::Progress on_bytes;
  backup::Progress on_count;  // the same for keys or revisions
  std::function<void(const std::string&)> on_note;
};

class State {
 public:
  struct Wanted {
    std::string_view key;
    kv::RecordId id;  // as it was listed
    std::size_t tag = 0;
  };
  using VisitKey = std::function<void(std::string_view key, kv::RecordId)>;
  using Visit = std::function<void(std::size_t tag, kv::RecordId, const kv::RecordView&)>;

  virtual ~State() = default;

  // Visits each selected key with its last change. A key may come again with a later one, or with zero if it is gone.
  virtual void list(const Selection& selection, const VisitKey& visit) const = 0;
  // Visits those that exist, in any order. It holds few values at a time.
  virtual void read(std::vector<Wanted> wanted, const Visit& visit) const = 0;
};

enum class Kind : std::uint8_t { added, changed, deleted };
inline constexpr std::size_t kind_count = 3;

struct Change {
  kv::Revision revision = 0;
  std::optional<backup::Time> time;  // at which the backup received it
  Kind kind = Kind::added;
  std::string_view key;
  std::size_t value_bytes = 0;
  bool is_leased = false;

  [[nodiscard]] static Change of(kv::Revision revision, const kv::RecordView& record,
                                 std::optional<backup::Time> time = std::nullopt) {
    const Kind of_put = record.version == 1 ? Kind::added : Kind::changed;
    return {revision,         time, record.tombstone ? Kind::deleted : of_put, record.key, record.value.size(),
            record.lease != 0};
  }
};
using VisitChange = std::function<void(const Change&)>;

// The revisions after one, up to and including another.
struct Span {
  kv::Revision after = 0;
  kv::Revision until = 0;
  bool operator==(const Span&) const = default;

  [[nodiscard]] bool is_empty() const { return until <= after; }
  [[nodiscard]] bool holds(kv::Revision revision) const { return revision > after && revision <= until; }
};

}  // namespace whitewater::undo
