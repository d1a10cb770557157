// BootstrapLoop: moves BootstrapFsm's actions to the network and the disk, and their completions back. Owned by the
// server for as long as the process runs, because a member answers HELLO for ever; reactor thread. Tasks live in its
// own TaskGroup, which run() joins. Does not decide anything.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>

#include "base/log_line.hpp"
#include "cluster/bootstrap_fsm.hpp"
#include "founding/meta_store.hpp"
#include "net/event.hpp"
#include "net/task_group.hpp"
#include "net/timer.hpp"

namespace whitewater::cluster {

// Implemented by the server over rpc::Client::call_at(): resolve, dial, one bootstrap frame out, one back, close.
class BootstrapTransport {
 public:
  virtual ~BootstrapTransport() = default;
  // The reply's payload. The address is resolved at this very dial. Every implementation has a time-out of its own.
  virtual net::Awaitable<base::Result<std::string>> exchange(base::HostPort address, std::string payload) = 0;
};

using BootstrapOutcome = std::variant<founding::Found, founding::Join>;

class BootstrapLoop {
 public:
  BootstrapLoop(net::Executor executor, founding::BootstrapOptions options, founding::BootstrapMeta meta,
                BootstrapTransport& transport, founding::MetaStore& store, base::LogSink& log);

  // Runs until it is cancelled. A FatalError of the store comes out of here. Called once.
  net::Awaitable<void> run();
  // Waits until this member belongs to a cluster: at once when its meta already said so. Called once, while run() runs.
  net::Awaitable<BootstrapOutcome> outcome();
  // The answer to a peer's bootstrap frame. malformed, limit_exceeded or unsupported_version for bytes that do not
  // decode, too_many_requests above bootstrap_requests_max, stopped after run() ended.
  net::Awaitable<base::Result<std::string>> answer(std::string payload);

  // Answers members that say good-bye; without a cluster there is no handler.
  using GoodbyeHandler = std::function<net::Awaitable<founding::Ack>(founding::Goodbye)>;
  void on_goodbye(GoodbyeHandler handler) { goodbye_handler_ = std::move(handler); }
  void on_peers(const discovery::PeerSet& peers);  // a discovery::PeerRefresher::Listener
  // Of the StatefulSet that this member's pod belongs to.
  void on_replicas(discovery::Replicas replicas);
  // The options bootstrap_expect and bootstrap_single have changed.
  void on_expect_given(std::uint32_t expect, bool single);
  void on_restore_waived();
  void on_cluster_view(founding::ClusterView view);
  // A member of a cluster was refused at the handshake (net::PeerHandler::on_refused_hello).
  void on_member_heard(base::ClusterId cluster_id, const std::string& name, const std::string& advertise);
  // Called once, when the cluster that this member waits for is gone. May throw what ends the process.
  void on_orphaned(std::function<void()> handler) { orphaned_handler_ = std::move(handler); }
  // Called for every peer that says HELLO or answers one, at any time. Must not suspend and must not throw.
  void on_peer_seen(std::function<void(const founding::PeerInfo&)> observer) { observer_ = std::move(observer); }
  [[nodiscard]] const founding::BootstrapStatus& status() const { return fsm_.status(); }
  [[nodiscard]] std::vector<core::Member> known_members() const { return fsm_.known_members(); }
  [[nodiscard]] bool has_asked_all() const { return fsm_.has_asked_all(); }

 private:
  struct Waiter {
    net::Event answered;
    std::string reply;
    explicit Waiter(net::Executor executor) : answered(executor) {}
  };
  void pump();
  void perform(founding::BootstrapAction action);
  void report_status();
  net::Awaitable<void> exchange_task(founding::SendExchange action);
  net::Awaitable<void> persist_task(founding::Persist action);
  net::Awaitable<void> tick_task();

  net::Executor executor_;
  BootstrapFsm fsm_;
  BootstrapTransport& transport_;
  founding::MetaStore& store_;
  base::LogSink& log_;
  net::TaskGroup tasks_;
  net::Timer timer_;  // of tick_task; cancelled when the next tick may have moved
  net::Event decided_;
  std::optional<BootstrapOutcome> outcome_;
  std::map<std::uint64_t, std::shared_ptr<Waiter>> waiters_;
  std::uint64_t next_request_id_ = 1;
  GoodbyeHandler goodbye_handler_;
  std::function<void(const founding::PeerInfo&)> observer_;
  std::function<void()> orphaned_handler_;
  std::string last_logged_;
  bool is_stopped_ = false;
};

// Requests that wait for an answer at one time.
inline constexpr std::size_t bootstrap_requests_max = 256;

}  // namespace whitewater::cluster
