// Donor lets other members copy or compare this member's store, even if the store is damaged. It opens read-only
// snapshots ("views"), and returns records and hashes from them. It runs on the store's thread and does no I/O. If a
// request needs the disk, Donor returns a StoreRead, which the caller may run on any thread.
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

// The store data that this member can offer to other members.
struct Holdings {
  StoreState state = StoreState::none;
  const kv::Store* store = nullptr;  // The store, if it could be opened and therefore has a key index. Otherwise null.
  // The readable part of a damaged store. It is null if the store is intact and open.
  std::shared_ptr<const kv::Remains> remains{};
  bool is_disputed = false;
};

// A read from the store that Donor has prepared for a request. It must be created and destroyed on the store's thread.
class StoreRead {
 public:
  // Performs the read, on any thread. If the read finds damage, it ends without a result, and the store records the
  // damage.
  void run();

 private:
  friend class Donor;
  // A put that is old enough to have been compacted. finish() looks it up in the store's key index, and leaves it out
  // of the hash if it is obsolete.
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

  // Each store snapshot (View) that this object opens for another member gets an id, counting up from `first_view` + 1.
  // No earlier process of this member may have used these ids.
  explicit Donor(std::uint64_t first_view, std::size_t piece_bytes = piece_bytes_max)
      : last_view_(first_view), piece_bytes_(piece_bytes) {}

  // Opens a read-only snapshot of the store, from which the member `asker` can then request records. The caller must
  // fill in View::term.
  [[nodiscard]] Answer open_view(base::Instant now, NodeId asker, const Holdings& holdings);
  [[nodiscard]] Reply read(base::Instant now, NodeId asker, const RecordsQuestion& question, const Holdings& holdings);
  [[nodiscard]] Reply hash(const HashQuestion& question, const Holdings& holdings) const;
  // Builds the response from a StoreRead whose run() has finished.
  [[nodiscard]] Answer finish(StoreRead read, const Holdings& holdings) const;

  // Closes the store snapshots that no member has read for a while, because an open snapshot keeps erased records on
  // the disk.
  void close_unused_views(base::Instant now);
  // Closes all store snapshots that were opened for other members, and makes finish() refuse the reads that are still
  // in flight. Call it when the store is damaged or replaced.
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
  std::map<NodeId, OpenView> views_;  // The open snapshots of the store, by the member that requested them.
};

}  // namespace whitewater::repair
