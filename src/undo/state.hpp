// The types that are common to reading from a live cluster and from a backup: the keys at one revision, and the changes
// between two revisions. A read that fails throws base::FatalError.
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

// Callbacks that report progress and notices to the user. `on_bytes` and `on_count` are called often, and may throw to
// cancel the work.
struct Observer {
  backup::Progress on_bytes;
  backup::Progress on_count;  // Reports progress as a number of keys or revisions.
  std::function<void(const std::string&)> on_note;
};

class State {
 public:
  struct Wanted {
    std::string_view key;
    kv::RecordId id;  // The record id that list() reported, or zero if the key was not listed.
    std::size_t tag = 0;
  };
  using VisitKey = std::function<void(std::string_view key, kv::RecordId)>;
  using Visit = std::function<void(std::size_t tag, kv::RecordId, const kv::RecordView&)>;

  virtual ~State() = default;

  // Visits each selected key with the id of its last change. A key may be visited again with a later id, or with a zero
  // id if it was deleted.
  virtual void list(const Selection& selection, const VisitKey& visit) const = 0;
  // Visits the record of each key in `wanted` that exists, in any order. Only a few values are in memory at a time.
  virtual void read(std::vector<Wanted> wanted, const Visit& visit) const = 0;
  // If this State is read from a continuous backup, returns the time at which the backup received its revision. Returns
  // nullopt if that time is unknown.
  [[nodiscard]] virtual std::optional<backup::Time> received_at() const { return std::nullopt; }
};

enum class Kind : std::uint8_t { added, changed, deleted };
inline constexpr std::size_t kind_count = 3;

struct Change {
  kv::Revision revision = 0;
  std::optional<backup::Time> time;  // The time at which the backup received the change, if known.
  Kind kind = Kind::added;
  std::string_view key;
  std::string_view value{};
  kv::LeaseId lease = 0;
  kv::Revision created = 0;
  // True if the backup was lagging behind the cluster when it received this change. `time` is the time of receipt, so
  // the change may have been made much earlier.
  bool is_late = false;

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

  // Returns a view of the change, which is valid until this object is moved or destroyed.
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

// The range of revisions (after, until], which excludes `after` and includes `until`.
struct Span {
  kv::Revision after = 0;
  kv::Revision until = 0;
  bool operator==(const Span&) const = default;

  [[nodiscard]] bool is_empty() const { return until <= after; }
  [[nodiscard]] bool holds(kv::Revision revision) const { return revision > after && revision <= until; }
};

}  // namespace whitewater::undo
