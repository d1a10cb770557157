// EventPool deduplicates the watch events in memory, so that each change is held once, however many watchers use it as
// an event or as a prev_kv value. An event lives as long as somebody references it, and must not outlive the pool. The
// pool also has a small cache of prev_kv values, because other watchers of the same recent change will need them too.
//
// The Hub owns the pool, which does no I/O itself. The pool runs on the replica's thread, but a network thread may
// release the last reference to an event.
#pragma once

#include <boost/intrusive/set.hpp>
#include <deque>
#include <mutex>
#include <optional>
#include <vector>

#include "api/watch.hpp"
#include "kv/history_read.hpp"
#include "kv/store.hpp"

namespace whitewater::watch {

using Events = std::vector<api::SharedEvent>;

class EventPool {
 public:
  // `lent_bytes` is the counter for the memory that watchers hold, and must outlive the pool. If it is null, the pool
  // uses its own counter.
  explicit EventPool(std::size_t previous_bytes_max, base::SharedCount* lent_bytes = nullptr)
      : lent_bytes_(lent_bytes != nullptr ? *lent_bytes : own_lent_bytes_), previous_bytes_max_(previous_bytes_max) {}
  ~EventPool();
  EventPool(const EventPool&) = delete;
  EventPool& operator=(const EventPool&) = delete;

  [[nodiscard]] Events take_events(kv::HistoryRead& read);
  // Returns the key-value pair that `event` replaced or deleted. Returns null if there was no such pair, or if its
  // revision is compacted. `event` must come from this pool.
  [[nodiscard]] api::SharedEvent previous_of(const kv::Store& store, const api::HeldEvent& event);
  // Returns the id of the record that previous_of() would have to read from the store's backend, or nullopt if it needs
  // no such read.
  [[nodiscard]] static std::optional<kv::RecordId> uncached_previous_of(const kv::Store& store,
                                                                        const api::HeldEvent& event);
  // Shrinks the cache of values for the prev_kv field of watch events to at most `kept_bytes`, dropping the oldest
  // first.
  void forget_previous(std::size_t kept_bytes = 0);
  // Ensures that no event that is now in memory is returned again. Call it when the store that the events came from is
  // discarded.
  void forget_events();
  [[nodiscard]] std::size_t previous_bytes() const { return previous_bytes_; }

  // Returns the counter for the memory that only the watch streams hold, and that is freed once their clients have read
  // all pending events. It includes each stream's vectors of event pointers. It excludes the events in the Hub's cache
  // of recent changes, and the cached prev_kv values.
  [[nodiscard]] base::SharedCount& lent_bytes() { return lent_bytes_; }

 private:
  using Hook = boost::intrusive::set_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
  struct Entry : api::HeldEvent, Hook, std::enable_shared_from_this<Entry> {
    Entry(kv::Change change, std::mutex& index_mutex) : api::HeldEvent(std::move(change)), mutex(index_mutex) {}
    ~Entry() {
      const std::scoped_lock lock(mutex);
      unlink();
    }
    Entry(const Entry&) = delete;
    Entry& operator=(const Entry&) = delete;

    std::mutex& mutex;
    mutable std::weak_ptr<const api::HeldEvent> previous;
  };
  struct Order {
    bool operator()(const kv::Change& a, const kv::Change& b) const {
      return a.kv.mod_revision != b.kv.mod_revision ? a.kv.mod_revision < b.kv.mod_revision : a.kv.key < b.kv.key;
    }
  };

  [[nodiscard]] api::SharedEvent share(kv::Change change);
  void keep_previous(api::SharedEvent previous);

  base::SharedCount own_lent_bytes_;
  base::SharedCount& lent_bytes_;
  std::mutex mutex_;  // Protects `entries_`.
  boost::intrusive::multiset<Entry, boost::intrusive::compare<Order>, boost::intrusive::constant_time_size<false>>
      entries_;
  const std::size_t previous_bytes_max_;
  base::SharedCount previous_bytes_;
  std::deque<api::SharedEvent> previous_;
};

}  // namespace whitewater::watch
