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
    kv::RecordId id;  // as it was listed; zero: it was not
    std::size_t tag = 0;
  };
  using VisitKey = std::function<void(std::string_view key, kv::RecordId)>;
  using Visit = std::function<void(std::size_t tag, kv::RecordId, const kv::RecordView&)>;

  virtual ~State() = default;

  // Visits each selected key with its last change. A key may come again with a later one, or with zero if it is gone.
  virtual void list(const Selection& selection, const VisitKey& visit) const = 0;
  // Visits those that exist, in any order. It holds few values at a time.
  virtual void read(std::vector<Wanted> wanted, const Visit& visit) const = 0;
  // Returns when a backup received this state, if that is known.
  [[nodiscard]] virtual std::optional<backup::Time> received_at() const { return std::nullopt; }
};

enum class Kind : std::uint8_t { added, changed, deleted };
inline constexpr std::size_t kind_count = 3;

struct Change {
  kv::Revision revision = 0;
  std::optional<backup::Time> time;  // at which the backup received it
  Kind kind = Kind::added;
  std::string_view key;
  std::string_view value{};
  kv::LeaseId lease = 0;
  kv::Revision created = 0;
  bool is_late = false;  // the backup was behind, so the change may be much older than `time`

  [[nodiscard]] static Change of(kv::Revision revision, const kv::RecordView& record,
                                 std::optional<backup::Time> time = std::nullopt, bool is_late = false) {
    const Kind of_put = record.version == 1 ? Kind::added : Kind::changed;
    const Kind kind = record.tombstone ? Kind::deleted : of_put;
    return {revision, time, kind, record.key, record.value, record.lease, record.create_revision, is_late};
  }
};
using VisitChange = std::function<void(const Change&)>;

// A change that owns its key and its value.
class KeptChange {
 public:
  explicit KeptChange(const Change& change) : change_(change), key_(change.key), value_(change.value) {}

  // The result is valid until this object is moved.
  [[nodiscard]] Change get() const {
    Change change = change_;
    change.key = key_;
    change.value = value_;
    return change;
  }

 private:
  Change change_;
  std::string key_;
  std::string value_;
};

// The revisions after one, up to and including another.
struct Span {
  kv::Revision after = 0;
  kv::Revision until = 0;
  bool operator==(const Span&) const = default;

  [[nodiscard]] bool is_empty() const { return until <= after; }
  [[nodiscard]] bool holds(kv::Revision revision) const { return revision > after && revision <= until; }
};

}  // namespace whitewater::undo
