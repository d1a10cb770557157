// EventPool: finds the events that are in memory, so that a change is held once however many watchers have read it, as an
// event or as a previous value. An event lives as long as somebody holds it, and no longer than the pool. The pool itself
// holds only the latest previous values of recent changes, which the next watcher will ask for too. Pure; owned by the Hub.
// It runs on the replica's thread, but a network thread may be the last holder of an event.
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
  // `lent_bytes` outlives the pool; null: the pool keeps that count itself.
  explicit EventPool(std::size_t previous_bytes_max, base::SharedCount* lent_bytes = nullptr)
      : lent_bytes_(lent_bytes != nullptr ? *lent_bytes : own_lent_bytes_), previous_bytes_max_(previous_bytes_max) {}
  ~EventPool();
  EventPool(const EventPool&) = delete;
  EventPool& operator=(const EventPool&) = delete;

  [[nodiscard]] Events take_events(kv::HistoryRead& read);
  // The pair that an event of this pool has replaced or deleted; null: none, or that revision is compacted.
  [[nodiscard]] api::SharedEvent previous_of(const kv::Store& store, const api::HeldEvent& event);
  // The record that previous_of() would have to ask the store's backend for, if any.
  [[nodiscard]] static std::optional<kv::RecordId> uncached_previous_of(const kv::Store& store,
                                                                        const api::HeldEvent& event);
  // Drops the previous values that the pool holds, down to so many bytes.
  void forget_previous(std::size_t kept_bytes = 0);
  // The events in memory are of a store that is given up: none of them is given out again.
  void forget_events();
  [[nodiscard]] std::size_t previous_bytes() const { return previous_bytes_; }

  // What is in memory only because a watcher has yet to take it. New events count here, and so do lists of events.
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
  std::mutex mutex_;  // for `entries_`
  boost::intrusive::multiset<Entry, boost::intrusive::compare<Order>, boost::intrusive::constant_time_size<false>>
      entries_;
  const std::size_t previous_bytes_max_;
  base::SharedCount previous_bytes_;
  std::deque<api::SharedEvent> previous_;
};

}  // namespace whitewater::watch
