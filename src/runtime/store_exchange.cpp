#include "runtime/store_exchange.hpp"

#include <filesystem>
#include <utility>

#include "log/volume.hpp"
#include "net/timer.hpp"

namespace whitewater::runtime {
namespace {

constexpr base::Duration retire_interval = base::milliseconds(200);

}  // namespace

StoreExchange::StoreExchange(StoreSlots& slots, kv::RocksdbOptions store_options, std::function<ReplicaLoop*()> member,
                             std::function<bool()> is_reading)
    : slots_(slots),
      store_options_(std::move(store_options)),
      member_(std::move(member)),
      is_reading_(std::move(is_reading)) {}

net::Awaitable<std::optional<StoreExchange::Empty>> StoreExchange::open_empty() {
  std::unique_ptr<kv::Backend> backend;
  kv::RocksdbOptions options = store_options_;
  options.directory = slots_.fresh();
  co_await opener_.run([&] {
    const auto is_full = [&] {
      return log::volume_space(std::filesystem::path(options.directory).parent_path()).is_for_upkeep_only();
    };
    try {
      if (!is_full()) backend = std::make_unique<kv::RocksdbBackend>(options);
    } catch (const base::FatalError&) {
      if (!is_full()) throw;
    }
  });
  if (backend == nullptr) {
    drop(nullptr, options.directory);
    co_return std::nullopt;
  }
  co_return Empty{options.directory, std::move(backend)};
}

void StoreExchange::drop(std::shared_ptr<void> holder, std::string folder) {
  unused_.push_back({std::move(holder), std::move(folder)});
}

// This function never yields to the reactor, so nothing can run between switching the directory on disk and switching
// the store in memory.
void StoreExchange::install(const core::SnapshotPoint& point, std::unique_ptr<kv::Store> store,
                            const std::string& folder) {
  const std::string old_folder = slots_.active();
  slots_.activate(folder, {point.index, point.term});
  replaced_.push_back({member_()->install_snapshot(point, std::move(store)), old_folder});
}

void StoreExchange::discard_damaged() { replaced_.push_back({member_()->take_damaged_store(), slots_.active(), true}); }

net::Awaitable<void> StoreExchange::run() {
  while (true) {
    co_await net::sleep_aligned(retire_interval);
    if (!replaced_.empty() && !is_reading_()) {
      // After a repair, keep the old, damaged store on disk until the new store has applied as many entries as the old
      // one had. Do not wait for that if the new store is damaged too.
      const bool is_catching_up = member_()->is_store_damaged() && !member_()->node().is_store_damaged();
      std::erase_if(replaced_, [&](Replaced& one) {
        if (one.store->is_held() || (is_catching_up && !one.is_discarded)) return false;
        unused_.push_back({std::move(one.store), std::move(one.folder)});
        return true;
      });
    }
    if (unused_.empty()) continue;
    std::vector<Unused> unused = std::exchange(unused_, {});
    is_removing_ = true;
    co_await closer_.run([&unused] {
      for (Unused& one : unused) {
        one.holder.reset();
        StoreSlots::remove(one.folder);
      }
    });
    is_removing_ = false;
  }
}

}  // namespace whitewater::runtime
