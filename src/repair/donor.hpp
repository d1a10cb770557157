// Donor: answers the questions about this member's store, whole or damaged: views, records and hashes. It decides on the
// store's thread, and hands the reading out as a StoreRead that any thread may run. Pure.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <variant>
#include <vector>

#include "base/time.hpp"
#include "kv/store.hpp"
#include "repair/messages.hpp"

namespace whitewater::repair {

// What there is to give.
struct Holdings {
  StoreState state = StoreState::none;
  const kv::Store* store = nullptr;              // if it has opened, and so has an index
  std::shared_ptr<const kv::Remains> remains{};  // unless the store is whole and has opened
  bool is_disputed = false;
};

// Made and destroyed on the store's thread.
class StoreRead {
 public:
  // Any thread. Damage that it meets ends it without a result; the store has taken note of it then.
  void run();

 private:
  friend class Donor;
  // A put that a compaction may have made obsolete. Only the index can tell.
  struct Doubt {
    kv::RecordId id;
    std::string key;
    std::uint64_t hash;
  };

  void hash_range();

  std::shared_ptr<const kv::Remains> remains_;
  std::uint64_t generation_ = 0;
  RangeSubject range_;
  bool is_hash_ = false;
  bool has_doubts_ = false;
  std::size_t bytes_max_ = 0;
  bool may_end_early_ = false;

  bool has_result_ = false;
  kv::RecordPiece piece_;
  Hash hash_;
  std::vector<Doubt> doubts_;
};

class Donor {
 public:
  using Reply = std::variant<Answer, StoreRead>;

  // The ids of its views follow `first_view`, which no earlier process has used.
  explicit Donor(std::uint64_t first_view, std::size_t piece_bytes = piece_bytes_max)
      : last_view_(first_view), piece_bytes_(piece_bytes) {}

  // The view's term is left to the caller.
  [[nodiscard]] Answer open_view(base::Instant now, NodeId asker, const Holdings& holdings);
  [[nodiscard]] Reply read(base::Instant now, NodeId asker, const RecordsQuestion& question, const Holdings& holdings);
  [[nodiscard]] Reply hash(const HashQuestion& question, const Holdings& holdings) const;
  // After the read has run.
  [[nodiscard]] Answer finish(StoreRead read, const Holdings& holdings) const;

  // An open view keeps erased records on the disk.
  void close_unused_views(base::Instant now);
  // The store is damaged or replaced. Reads that are under way give no answer.
  void forget_store();

 private:
  struct OpenView {
    std::uint64_t id;
    std::shared_ptr<const kv::Remains> remains;
    base::Instant used_at;
  };

  std::uint64_t last_view_;
  std::size_t piece_bytes_;
  std::uint64_t generation_ = 0;
  std::map<NodeId, OpenView> views_;  // by the member that has asked
};

}  // namespace whitewater::repair
