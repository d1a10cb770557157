// Hub: hears of every new revision of the store, and tells the followers that want one of its changes where to read on.
// It keeps the recent changes once, for all of them. A follower that is slow has a revision to read from and no queue:
// it costs the hub nothing, and later reads from the store's records what the hub has forgotten.
//
// Pure; one for each member, on the replica's thread. The store comes with each call: an installed snapshot replaces it.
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
  // The follower has to read on from this revision: it has a change in a range that the follower has asked for, or is
  // long, or the changes from here on are gone. Not called for every later change.
  virtual void on_change(kv::Revision revision) = 0;
};

struct HubOptions {
  std::size_t recent_bytes_max = 32UL << 20;  // of changes that are kept for followers
  // What is read without a break, and what a client may hold that does not take it.
  kv::HistoryLimits piece = {.changes = 1000, .bytes = 128UL << 10};
  std::uint64_t seed = 0;                   // WatchedRanges
  base::SharedCount* lent_bytes = nullptr;  // EventPool
};

// The changes of some whole revisions.
struct Piece {
  Events changes;
  kv::Revision upto = 0;
  bool is_long = false;  // the revision `upto` has too many changes for a piece; see Hub::long_revision()
};

class Hub {
 public:
  explicit Hub(HubOptions options);
  ~Hub();
  Hub(const Hub&) = delete;
  Hub& operator=(const Hub&) = delete;

  [[nodiscard]] const HubOptions& options() const { return options_; }

  // The store has reached `revision`. Nothing is read, and nothing happens while nobody follows.
  void on_revision(kv::Revision revision) { told_ = revision; }
  [[nodiscard]] bool has_news() const { return has_store_ && followers_.count() > 0 && told_ > revision_; }
  // Reads a piece of what is new, and tells those who want it. It does not throw at damage: each follower meets that when it
  // reads on.
  void advance(const kv::Store& store);
  // The store is given up, and the next one may have other changes or a lower revision. The followers that are left must
  // not read on. The hub stands still until the next catch_up().
  void forget_store();

  // Followers have been told of everything up to here.
  [[nodiscard]] kv::Revision revision() const { return revision_; }
  // While nobody follows, the hub falls behind. To be called before revision() decides where someone begins.
  void catch_up(const kv::Store& store);

  // Kept by the clients' watches.
  [[nodiscard]] WatchCounts& counts() { return counts_; }

  // From the revision after revision() on. `follower` may follow many ranges, and one range many times.
  void follow(const kv::KeyRange& range, Follower* follower) { followers_.add(range, follower); }
  void unfollow(const kv::KeyRange& range, Follower* follower) {
    followers_.remove(range, follower);
    if (followers_.count() == 0) forget_all(revision_);
  }

  // The changes from revision `first` on, which is at most revision(). Without room only a few recent changes
  // are given out, and otherwise nothing. Errors: compacted. Throws kv::StoreDamage.
  [[nodiscard]] std::variant<kv::ErrorCode, std::optional<Piece>> read(const kv::Store& store, kv::Revision first,
                                                                       bool has_room = true);
  // The same object for all who ask while somebody holds it.
  [[nodiscard]] std::shared_ptr<LongRevision> long_revision(kv::Revision revision);

  [[nodiscard]] EventPool& pool() { return pool_; }
  // With their previous values.
  [[nodiscard]] std::size_t recent_bytes() const { return recent_bytes_ + pool_.previous_bytes(); }

 private:
  // Nothing: compacted.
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
  kv::Revision newest_long_ = 0;  // spares each follower the read that tells it
  // Every change from recent_start_ to revision_, in order.
  std::deque<api::SharedEvent> recent_;
  kv::Revision recent_start_ = 1;
  base::SharedCount recent_bytes_;
};

}  // namespace whitewater::watch
