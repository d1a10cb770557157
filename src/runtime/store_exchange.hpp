// StoreExchange: puts another store in the place of the replica's, for a leader's snapshot and for a repair. It opens the
// new one's folder, makes the exchange durable, and removes what is not needed any more. Opening and closing a store wait
// for the disk, so they have threads of their own. Owned by the server; the replica's thread.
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

  // `member` gives null until this process belongs to a cluster. `is_reading` tells whether the present store is still
  // read by a SnapshotSender, which it must outlive.
  StoreExchange(StoreSlots& slots, kv::RocksdbOptions store_options, std::function<ReplicaLoop*()> member,
                std::function<bool()> is_reading);

  [[nodiscard]] ReplicaLoop* member() const { return member_(); }
  // Nothing if the volume has no room for it.
  net::Awaitable<std::optional<Empty>> open_empty();
  // Closes whatever holds the backend of this folder, and removes the folder.
  void drop(std::shared_ptr<void> holder, std::string folder);
  // `store` is durable in `folder`, and the replica can_install() it.
  void install(const core::SnapshotPoint& point, std::unique_ptr<kv::Store> store, const std::string& folder);
  // Removes the replica's damaged store before there is another one.
  void discard_damaged();
  // Nothing waits to be removed.
  [[nodiscard]] bool is_settled() const { return replaced_.empty() && unused_.empty() && !is_removing_; }

  // Until cancelled.
  net::Awaitable<void> run();

 private:
  // A store, whole or not, and where it is. Closing and removing one may take seconds.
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
  std::vector<Replaced> replaced_;  // a SnapshotSender or a client's long read may still need them
  std::vector<Unused> unused_;
  bool is_removing_ = false;
  net::WorkerThread opener_{"store-open"};
  net::WorkerThread closer_{"store-close"};
};

}  // namespace whitewater::runtime
