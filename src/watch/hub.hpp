// The Hub is notified of every new revision of the store. It tells each interested watch stream at which revision to
// continue reading. These subscribers implement Follower, which is unrelated to the Raft role.
//
// The Hub caches the recent changes once for all subscribers, and keeps no queue for any of them. A slow subscriber
// therefore costs no memory here. If the changes that a subscriber needs have left the cache, they are read from the
// store again.
//
// Each member has one Hub, which runs on the replica's thread and does no I/O itself. The store is passed to each call,
// because installing a snapshot replaces the store.
#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include "kv/history_read.hpp"
#include "kv/store.hpp"
#include "watch/long_revision.hpp"
#include "watch/watch_counts.hpp"
#include "watch/watched_ranges.hpp"

namespace whitewater::watch {

class Follower {
 public:
  virtual ~Follower() = default;
  // Tells the subscriber to continue reading at `revision`. The hub calls this when that revision changes a key in a
  // subscribed range. It also calls this for all subscribers when it cannot cache the revision. One call may stand for
  // several revisions, so the subscriber must read on until it has caught up.
  virtual void on_change(kv::Revision revision) = 0;
};

struct HubOptions {
  // The memory limit for the cache of the store's recent changes, which all watch streams share.
  std::size_t recent_bytes_max = 32UL << 20;
  // The size of one batch of changes. It limits both how much is read at once and how much a client that does not read
  // can keep in memory.
  kv::HistoryLimits piece = {.changes = 1000, .bytes = 128UL << 10};
  // The seed for the random priorities in WatchedRanges.
  std::uint64_t seed = 0;
  // The counter for the memory that watchers hold. It is passed to the EventPool.
  base::SharedCount* lent_bytes = nullptr;
};

// A batch that contains all changes of one or more consecutive revisions.
struct Piece {
  Events changes;
  kv::Revision upto = 0;
  // True if the last revision that this Piece covers (`upto`) has too many changes to hold in memory. `changes` is then
  // empty, and that revision must be read through Hub::long_revision().
  bool is_long = false;
};

class Hub {
 public:
  explicit Hub(HubOptions options);
  ~Hub();
  Hub(const Hub&) = delete;
  Hub& operator=(const Hub&) = delete;

  [[nodiscard]] const HubOptions& options() const { return options_; }

  // Records that the store has reached `revision`. It reads nothing, and has no further effect while there are no
  // subscribers.
  void on_revision(kv::Revision revision) { told_ = revision; }
  [[nodiscard]] bool has_news() const { return has_store_ && followers_.count() > 0 && told_ > revision_; }
  // Reads one batch of new changes, and notifies the subscribers whose ranges they affect. It does not throw if the
  // store is damaged. Each subscriber encounters the damage when it reads those changes itself.
  void advance(const kv::Store& store);
  // Call this when the store is discarded. The next store may have different changes or a lower revision, so the
  // remaining subscribers must not continue reading. The hub stays idle until the next catch_up().
  void forget_store();

  // Returns the revision up to which the subscribers have been notified of all changes.
  [[nodiscard]] kv::Revision revision() const { return revision_; }
  // Call this before using revision() to decide where a new watch starts. The Hub does not track new revisions while it
  // has no subscribers. In that case, this function advances revision() to the store's current revision.
  void catch_up(const kv::Store& store);

  // Returns the counters for the watch metrics. Each ClientWatches updates them.
  [[nodiscard]] WatchCounts& counts() { return counts_; }

  // Subscribes `follower` to the changes in `range` that come after revision(). A follower may subscribe to many
  // ranges, and to the same range several times.
  void follow(const kv::KeyRange& range, Follower* follower) { followers_.add(range, follower); }
  void unfollow(const kv::KeyRange& range, Follower* follower) {
    followers_.remove(range, follower);
    if (followers_.count() == 0) forget_all(revision_);
  }

  // Returns a batch of changes that starts at revision `first`, which must not exceed revision(). Returns the error
  // `compacted` if `first` is compacted. Throws kv::StoreDamage if the store is damaged.
  //
  // Pass false for `has_room` if memory is short. The function then reads nothing from the store and returns at most
  // one revision. It returns nullopt if that revision is not cached or has many changes.
  [[nodiscard]] std::variant<kv::ErrorCode, std::optional<Piece>> read(const kv::Store& store, kv::Revision first,
                                                                       bool has_room = true);
  // Returns the reader for a revision that is too large for one batch. All callers share one object for as long as any
  // of them holds it.
  [[nodiscard]] std::shared_ptr<LongRevision> long_revision(kv::Revision revision);

  [[nodiscard]] EventPool& pool() { return pool_; }
  // Returns the bytes used by the cache of the store's recent changes, including the values cached for the prev_kv
  // field of their events.
  [[nodiscard]] std::size_t recent_bytes() const { return recent_bytes_ + pool_.previous_bytes(); }

 private:
  // Reads one batch of changes from the store. Returns nullopt if they have been compacted.
  [[nodiscard]] std::optional<Piece> read_store(const kv::Store& store, kv::Revision first, kv::Revision last);
  void keep(Events changes);
  void forget_oldest();
  void forget_all(kv::Revision upto);
  [[nodiscard]] Piece recent_from(kv::Revision first, std::size_t changes_max) const;

  HubOptions options_;
  EventPool pool_;
  std::map<kv::Revision, std::weak_ptr<LongRevision>> long_revisions_;
  WatchedRanges<Follower> followers_;
  WatchCounts counts_;
  bool has_store_ = true;
  kv::Revision told_ = 0;
  kv::Revision revision_ = 0;
  // The newest revision that had too many changes to hold in memory. The hub remembers it so that each watch stream
  // does not have to read that revision from the store just to find out that it is too large.
  kv::Revision newest_long_ = 0;
  // All changes from `recent_start_` to `revision_`, in order.
  std::deque<api::SharedEvent> recent_;
  kv::Revision recent_start_ = 1;
  base::SharedCount recent_bytes_;
};

}  // namespace whitewater::watch
