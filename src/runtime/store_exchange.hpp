// StoreExchange replaces the replica's store with another one, either to install a leader's snapshot or to repair
// damage. It opens the new store's directory, makes the switch durable, and removes stores that are no longer needed.
// Opening and closing a store block on the disk, so they run on worker threads. The server owns the object, and it runs
// on the replica's thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kv/rocksdb/backend.hpp"
#include "net/worker_thread.hpp"
#include "runtime/replica_loop.hpp"
#include "runtime/store_slots.hpp"

namespace whitewater::runtime {

class StoreExchange {
 public:
  struct Empty {
    std::string folder;
    std::unique_ptr<kv::Backend> backend;
  };

  // `member` returns null until this process belongs to a cluster. `is_reading` returns whether a SnapshotSender is
  // still reading the current store, which must outlive that sender.
  StoreExchange(StoreSlots& slots, kv::RocksdbOptions store_options, std::function<ReplicaLoop*()> member,
                std::function<bool()> is_reading);

  [[nodiscard]] ReplicaLoop* member() const { return member_(); }
  // Opens an empty backend in a new directory. Returns nullopt if the volume has no room for it.
  net::Awaitable<std::optional<Empty>> open_empty();
  // Schedules the removal of `folder`. `holder` owns the backend that is open in that directory, and is destroyed
  // first.
  void drop(std::shared_ptr<void> holder, std::string folder);
  // Makes `store` the replica's store. It must already be durable in `folder`, and the replica's can_install() must be
  // true.
  void install(const core::SnapshotPoint& point, std::unique_ptr<kv::Store> store, const std::string& folder);
  // Schedules the removal of the replica's damaged store, without waiting for a replacement to exist.
  void discard_damaged();
  // Returns true if no old store is waiting to be removed or is being removed.
  [[nodiscard]] bool is_settled() const { return replaced_.empty() && unused_.empty() && !is_removing_; }

  // Closes and removes the stores that are no longer needed. Runs until it is cancelled.
  net::Awaitable<void> run();

 private:
  // A complete or partial store that is no longer needed, and its directory. Closing and removing a store may take
  // seconds.
  struct Unused {
    std::shared_ptr<void> holder;
    std::string folder;
  };
  struct Replaced {
    std::unique_ptr<kv::Store> store;
    std::string folder;
    bool is_discarded = false;
  };

  StoreSlots& slots_;
  kv::RocksdbOptions store_options_;
  std::function<ReplicaLoop*()> member_;
  std::function<bool()> is_reading_;
  // Stores that were replaced, but that a SnapshotSender or a client's long read may still need.
  std::vector<Replaced> replaced_;
  std::vector<Unused> unused_;
  bool is_removing_ = false;
  net::WorkerThread opener_{"store-open"};
  net::WorkerThread closer_{"store-close"};
};

}  // namespace whitewater::runtime
