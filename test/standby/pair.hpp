// A source and its standby as two stores. The test says when the standby loads, follows and restarts.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "backup/random_store.hpp"
#include "backup/snapshot_file.hpp"
#include "catch.hpp"
#include "kv/store_harness.hpp"
#include "standby/follow_fsm.hpp"
#include "standby/load_plan.hpp"

namespace whitewater::standby::test {

inline constexpr std::uint64_t source_cluster = 0xe7cd;

template <class Error>
Commands commands_of(boost::system::result<Commands, Error> result) {
  REQUIRE(result.has_value());
  return std::move(*result);
}

inline std::vector<kv::Change> changes_between(const kv::Store& store, kv::Revision first, kv::Revision last) {
  std::vector<kv::Change> changes;
  store.for_each_change_after({first - 1, kv::record_sub_meta}, [&](kv::RecordId id, std::string_view bytes) {
    const kv::RecordView record = kv::decode_own_record(bytes);
    if (id.main <= last) changes.push_back({record.tombstone, kv::to_key_value(id, record)});
    return id.main <= last;
  });
  return changes;
}

class Standby {
 public:
  Standby() {
    restart();
    REQUIRE(!refusal(kv::encode_command(kv::RaiseLevel{kv::level_standby})));
  }

  kv::Store& store() { return *store_; }
  void restart() {
    if (store_) {
      store_->persist_upto(store_->applied_index());
      store_->flush();
    }
    store_.reset();
    store_ = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>(disk_));
  }
  std::optional<kv::ErrorCode> refusal(const std::string& command) {
    const kv::CommandResponse response = store_->apply(store_->applied_index().next(), command);
    store_->check_invariants();
    const auto* code = std::get_if<kv::ErrorCode>(&response);
    return code != nullptr ? std::optional(*code) : std::nullopt;
  }
  std::optional<kv::ErrorCode> refusal_of_step(const kv::StandbyStep& step) { return refusal(kv::encode_step(step)); }
  void take(const kv::StandbyStep& step) { REQUIRE(!refusal_of_step(step)); }
  void apply(const Commands& commands) {
    for (const std::string& command : commands) REQUIRE(!refusal(command));
  }

  Answer<Commands> plan(kv::Store& source) {
    source.persist_upto(source.applied_index());
    store_->persist_upto(store_->applied_index());
    const backup::SnapshotFile snapshot(std::make_unique<backup::test::MemoryFile>(backup::test::export_of(source)),
                                        backup::Digest::required, backup::test::no_progress);
    Commands commands;
    const LoadOrder order{{source_cluster, 1, 0}, {}, store_->position(), store_->standby().is_loading, "key"};
    const auto planned = plan_load(snapshot, *store_->open_view(), order, backup::test::no_progress,
                                   [&](std::string command) { commands.push_back(std::move(command)); });
    return planned ? Answer<Commands>(std::move(commands)) : planned.error();
  }
  void load(kv::Store& source) { apply(commands_of(plan(source))); }

 private:
  std::shared_ptr<kv::MemoryDisk> disk_ = std::make_shared<kv::MemoryDisk>();
  std::unique_ptr<kv::Store> store_;
};

// The standby has loaded a=1 and b=2, at revision 3.
struct Pair {
  Pair() {
    source.apply(kv::RaiseLevel{kv::level_standby});
    source.put("a", "1");
    source.put("b", "2");
    standby.load(source.store());
  }
  [[nodiscard]] std::vector<kv::Change> changes(kv::Revision first, kv::Revision last) {
    return changes_between(source.store(), first, last);
  }
  void check_same_keys() {
    CHECK(backup::test::keys_at(standby.store(), 0) == backup::test::keys_at(source.store(), 0));
  }

  kv::test::StoreHarness source;
  Standby standby;
};

}  // namespace whitewater::standby::test
