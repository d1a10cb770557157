// Random histories against the model: many clients, of which some are slow, watch a member that lags, compacts, and gets
// the store of another one.
#include "base/rng.hpp"
#include "kv/store_harness.hpp"
#include "watch/joined_parts.hpp"
#include "watch/model.hpp"

namespace whitewater::watch::test {
namespace {

constexpr std::size_t key_count = 12;

std::string key_of(std::uint64_t number) { return std::string("k") + static_cast<char>('a' + number); }

struct Client {
  Client(Hub& hub, const History& history, std::uint64_t speed_of_client)
      : watches(hub,
                {.fragment_bytes = 150,
                 .changes_per_turn = 2,
                 .piece_events = speed_of_client == 5 ? 1UL : 10'000UL,
                 .part_bytes = 200},
                [this] { is_woken = true; }),
        checked(history),
        speed(speed_of_client) {}

  ClientWatches watches;
  CheckedClient checked;
  JoinedParts parts;
  std::uint64_t speed;  // takes in ten steps
  bool is_woken = false;
};

class Run {
 public:
  explicit Run(std::uint64_t seed)
      : rng_(seed), hub_({.recent_bytes_max = 2000, .piece = {seed % 2 == 0 ? 5UL : 2UL, 1000}, .seed = seed}) {
    for (const std::uint64_t speed : {10, 10, 5, 1, 1}) connect(speed);
  }

  void step() {
    switch (rng_.in_range(0, 9)) {
      case 0:
      case 1:
      case 2:
        write();
        break;
      case 3:
      case 4:
        follow_log();
        break;
      case 5:
        if (hub_.has_news()) hub_.advance(*store_);
        break;
      case 6:
        ask();
        break;
      case 7:
        keep_house();
        break;
      default:
        break;
    }
    if (rng_.chance(1, 200)) compact();
    if (rng_.chance(1, 300)) install_snapshot();
    if (rng_.chance(1, 200)) reconnect(clients_[rng_.in_range(0, clients_.size() - 1)]);
    for (auto& client : clients_) {
      if (rng_.chance(client->speed, 10)) take(client);
    }
  }
  void finish() {
    follow_log(log_.size());
    while (hub_.has_news()) hub_.advance(*store_);
    for (auto& client : clients_) {
      while (client->watches.has_work()) take(client);
      client->checked.check_complete(store_->current_revision());
      add(client->checked.counts());
    }
  }
  CheckedClient::Counts total;
  int snapshots = 0;
  int continuations = 0;
  int broken = 0;

 private:
  void connect(std::uint64_t speed) { clients_.push_back(std::make_unique<Client>(hub_, history_, speed)); }
  void reconnect(std::unique_ptr<Client>& client) {
    add(client->checked.counts());
    client = std::make_unique<Client>(hub_, history_, client->speed);
  }
  void add(const CheckedClient::Counts& counts) {
    total.events += counts.events;
    total.fragments += counts.fragments;
    total.compacted += counts.compacted;
    total.progress += counts.progress;
  }

  void commit(const kv::Command& command) {
    log_.push_back(kv::encode_command(command));
    (void)leader_.apply(leader_.applied_index().next(), log_.back());
  }
  void write() {
    std::vector<History::Write> writes;
    kv::TxnRequest txn;
    for (std::uint64_t key = 0; key < key_count; ++key) {
      if (!rng_.chance(1, rng_.chance(1, 10) ? 2 : 10)) continue;
      const bool is_delete = rng_.chance(1, 4);
      writes.push_back({key_of(key), is_delete ? "" : std::string(rng_.in_range(1, 60), 'v')});
      if (is_delete) {
        txn.success.push_back({kv::test::delete_of(writes.back().key)});
      } else {
        txn.success.push_back({kv::test::put_of(writes.back().key, writes.back().value)});
      }
    }
    if (writes.empty()) return;
    commit(txn);
    history_.apply(writes);
    REQUIRE(leader_.current_revision() == history_.revision());
  }
  void compact() {
    const kv::Revision upto = leader_.current_revision() - static_cast<kv::Revision>(rng_.in_range(0, 30));
    if (upto > leader_.compact_revision() && upto > 0)
      commit(kv::CompactionRequest{.revision = upto, .physical = false});
  }

  void follow_log(std::size_t entries_max = 4) {
    for (std::size_t i = 0; i < entries_max && store_->applied_index().value < log_.size(); ++i) {
      (void)store_->apply(store_->applied_index().next(), log_[store_->applied_index().value]);
    }
    hub_.on_revision(store_->current_revision());
  }
  void keep_house() {
    store_->persist_upto(kv::Index(rng_.in_range(store_->persisted_index().value, store_->applied_index().value)));
    if (rng_.chance(1, 2)) store_->compact_step(20);
  }
  void install_snapshot() {
    leader_.persist_upto(leader_.applied_index());
    leader_.flush();
    while (rng_.chance(2, 3) && leader_.compact_step(20)) {
    }
    store_ = std::make_unique<kv::Store>(
        std::make_unique<kv::MemoryBackend>(std::make_shared<kv::MemoryDisk>(*leader_disk_)));
    hub_.on_revision(store_->current_revision());
    ++snapshots;
  }

  void ask() {
    Client& client = *clients_[rng_.in_range(0, clients_.size() - 1)];
    const auto watches = client.checked.watches();
    api::WatchRequest request = api::WatchProgressRequest{};
    if (watches.size() < 4 || rng_.chance(1, 3)) {
      request = random_watch();
    } else if (rng_.chance(1, 3)) {
      request = api::WatchCancelRequest{watches[rng_.in_range(0, watches.size() - 1)]};
    }
    client.checked.on_request(request, store_->current_revision());
    client.watches.on_request(*store_, request);
  }
  api::WatchCreateRequest random_watch() {
    api::WatchCreateRequest watch;
    watch.key = key_of(rng_.in_range(0, key_count - 1));
    if (rng_.chance(1, 2)) watch.range_end = key_of(rng_.in_range(0, key_count));
    if (rng_.chance(1, 8)) watch.range_end = std::string(1, '\0');
    if (rng_.chance(1, 2)) {
      const auto far = static_cast<kv::Revision>(rng_.in_range(0, rng_.chance(1, 4) ? 100 : 15));
      watch.start_revision = std::max<kv::Revision>(store_->current_revision() + 5 - far, 1);
    }
    watch.no_put = rng_.chance(1, 8);
    watch.no_delete = rng_.chance(1, 8);
    watch.prev_kv = rng_.chance(1, 3);
    watch.fragment = rng_.chance(1, 3);
    return watch;
  }

  void take(std::unique_ptr<Client>& client) {
    auto outgoing = client->watches.take(*store_, {rng_.chance(9, 10), rng_.chance(9, 10)});
    if (client->watches.is_broken()) {
      ++broken;
      return reconnect(client);
    }
    if (!outgoing) return;
    continuations += outgoing->response.is_continuation ? 1 : 0;
    if (client->parts.add(outgoing->response)) client->checked.on_response(*outgoing, store_->compact_revision());
  }

  base::Rng rng_;
  History history_;
  std::vector<std::string> log_;
  std::shared_ptr<kv::MemoryDisk> leader_disk_ = std::make_shared<kv::MemoryDisk>();
  kv::Store leader_{std::make_unique<kv::MemoryBackend>(leader_disk_)};
  std::unique_ptr<kv::Store> store_ = std::make_unique<kv::Store>(std::make_unique<kv::MemoryBackend>());
  Hub hub_;
  std::vector<std::unique_ptr<Client>> clients_;
};

TEST_CASE(
    "random watches see every change once, in order, in whole revisions, over compactions and other stores (S54)") {
  CheckedClient::Counts total;
  int snapshots = 0;
  int continuations = 0;
  int broken = 0;
  for (std::uint64_t seed = 1; seed <= 64; ++seed) {
    INFO("seed " << seed);
    Run run(seed);
    for (int step = 0; step < 4000; ++step) run.step();
    run.finish();
    total.events += run.total.events;
    total.fragments += run.total.fragments;
    total.compacted += run.total.compacted;
    total.progress += run.total.progress;
    snapshots += run.snapshots;
    continuations += run.continuations;
    broken += run.broken;
  }
  // The histories have reached what they are for.
  CHECK(total.events > 100'000);
  CHECK(total.fragments > 1000);
  CHECK(total.compacted > 100);
  CHECK(total.progress > 1000);
  CHECK(snapshots > 100);
  CHECK(continuations > 1000);
  CHECK(broken > 0);
}

}  // namespace
}  // namespace whitewater::watch::test
