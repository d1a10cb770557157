// Snapshots between members: SnapshotSender brings this leader's store to followers whose entries the log has released;
// SnapshotInstaller makes a store of what another leader sends and puts it in place of this member's own. Both are
// owned by the server and run on the reactor thread. They decide neither which member needs a snapshot (core) nor what
// is in one (kv).
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kv/snapshot.hpp"
#include "net/peer/snapshot_receiver.hpp"
#include "net/peer/snapshot_sender.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"
#include "runtime/store_exchange.hpp"

namespace whitewater::runtime {

struct SnapshotCounters {
  std::uint64_t sent = 0;
  std::uint64_t failed = 0;  // attempts that ended early; each is tried again while it is wanted
  std::uint64_t installed = 0;
  std::uint64_t sent_bytes = 0;
  std::uint64_t received_bytes = 0;
};

// Shows that the store is the same as other members' before a snapshot of it counts; see service::Host::begin_proof.
class StoreProof {
 public:
  virtual ~StoreProof() = default;
  virtual void begin_proof() = 0;
  // Nothing while the comparison runs.
  [[nodiscard]] virtual std::optional<bool> is_proven() = 0;
};

class SnapshotSender {
 public:
  // `rate_bytes_per_s`: 0 is unlimited. Everything outlives the sender.
  SnapshotSender(net::Executor executor, ReplicaLoop& member, Peers& peers, StoreProof& proof,
                 std::uint64_t rate_bytes_per_s, base::Rng rng, base::LogSink& sink, SnapshotCounters& counters);

  // Until cancelled; send() works while it runs.
  net::Awaitable<void> run();
  // The follower is sent snapshots, one after the other, until it follows the log again or this member leads no more.
  void send(base::NodeId peer);
  [[nodiscard]] bool is_sending() const;
  // Returns the names of the followers that cannot catch up. Each of them has had to accept a second snapshot, because
  // this leader released the log entries that follow the first one before the follower had received them.
  [[nodiscard]] std::vector<std::string> outrun_members() const;
  // For snapshots that are begun from now on.
  void set_rate(std::uint64_t rate_bytes_per_s) { rate_bytes_per_s_ = rate_bytes_per_s; }

 private:
  struct Attempt;
  // A follower from its first snapshot until it has caught up.
  struct Follower {
    bool is_sent_to = false;
    // True once the follower has received a whole snapshot, or part of one that can no longer be resumed because this
    // leader has released the log entries that follow it.
    bool has_had_snapshot = false;
    // True once the follower has accepted a further snapshot after that one. outrun_members() then reports it.
    bool is_outrun = false;
  };

  net::Awaitable<void> serve_until_caught_up(base::NodeId peer);
  net::Awaitable<void> send_until_followed(base::NodeId peer, Follower* follower);
  [[nodiscard]] bool is_catching_up(base::NodeId peer) const;
  net::Awaitable<base::Result<base::Index>> send_once(base::NodeId peer, Follower* follower, Attempt* attempt);
  void on_offer_accepted(base::NodeId peer, Follower& follower);
  [[nodiscard]] bool is_wanted(base::NodeId peer) const;

  net::Executor executor_;
  ReplicaLoop& member_;
  Peers& peers_;
  StoreProof& proof_;
  std::uint64_t rate_bytes_per_s_;
  base::Rng rng_;
  base::LogSink& sink_;
  SnapshotCounters& counters_;
  net::TaskGroup tasks_;
  std::map<base::NodeId, Follower> followers_;
};

class SnapshotInstaller final : public net::SnapshotHandler {
 public:
  // All outlive it.
  SnapshotInstaller(StoreExchange& exchange, base::LogSink& sink, SnapshotCounters& counters);
  ~SnapshotInstaller() override;
  SnapshotInstaller(const SnapshotInstaller&) = delete;
  SnapshotInstaller& operator=(const SnapshotInstaller&) = delete;

  net::Awaitable<base::Result<std::string>> on_offer(net::PeerInfo from, net::SnapshotOffer offer) override;
  net::Awaitable<base::Result<void>> on_chunk(net::PeerInfo from, std::string_view bytes) override;
  net::Awaitable<base::Result<base::Index>> on_end(net::PeerInfo from, std::string_view trailer) override;
  // What has arrived stays for some minutes: the next offer of the same snapshot goes on from there.
  void on_abort(net::PeerInfo from) override;

  // Gives up a transfer that is not offered again; until cancelled.
  net::Awaitable<void> run();

 private:
  struct Incoming;

  net::Awaitable<base::Result<void>> begin(net::PeerInfo from, net::SnapshotOffer offer);
  void give_up();
  [[nodiscard]] base::Result<base::Index> install();

  StoreExchange& exchange_;
  base::LogSink& sink_;
  SnapshotCounters& counters_;
  std::unique_ptr<Incoming> incoming_;
};

}  // namespace whitewater::runtime
