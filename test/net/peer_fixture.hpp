// Two ends of the peer protocol on loopback: a member that receives, and a member that dials.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "net/peer/peer_acceptor.hpp"
#include "net/peer/peer_link.hpp"
#include "net/reactor_fixture.hpp"
#include "net/samples.hpp"
#include "rpc/client.hpp"

namespace whitewater::net::fixture {

class RecordingHandler final : public PeerHandler {
 public:
  explicit RecordingHandler(LocalIdentity self) : self(std::move(self)) {}
  [[nodiscard]] LocalIdentity identity() const override { return self; }
  void on_hello(const PeerInfo& peer) override { hellos.push_back(peer); }
  void on_refused_hello(const PeerInfo& dialler) override { refused.push_back(dialler); }
  void on_message(core::Message message) override {
    messages.push_back(std::move(message));
    is_in_batch = true;
  }
  void on_batch_end() override {
    CHECK(is_in_batch);
    is_in_batch = false;
    ++batch_count;
  }
  Awaitable<std::string> on_call(PeerInfo from, FrameType, std::string payload) override {
    ++call_count;
    if (payload == "slow") co_await sleep_for(base::milliseconds(300));
    if (payload == "silent") co_return std::string();
    co_return "answer to " + from.name + ": " + payload;
  }
  void on_own_original(const PeerInfo& original) override { own_original = original; }

  LocalIdentity self;
  std::vector<PeerInfo> hellos;
  std::vector<PeerInfo> refused;
  std::vector<core::Message> messages;
  int call_count = 0;
  int batch_count = 0;
  bool is_in_batch = false;
  std::optional<PeerInfo> own_original;
};

struct CountingSink final : base::LogSink {
  [[nodiscard]] bool is_enabled(base::LogLevel) const override { return true; }
  void write(base::LogLine line) override { ++lines[line.message]; }
  std::map<std::string, int> lines;
};

// A member that accepts peers on a port of its own.
struct Receiver {
  Receiver(Executor executor, LocalIdentity self, PeerAcceptorOptions options = {}, ListenerOptions listening = {},
           SnapshotHandler* snapshots = nullptr)
      : handler(std::move(self)),
        acceptor(handler, watchdog, sink, options, snapshots),
        port(executor, {.peer = &acceptor, .http1 = nullptr, .http2 = nullptr}, watchdog, listening) {}
  Awaitable<void> stop() { co_await port.stop(); }
  [[nodiscard]] Endpoint endpoint() const { return port.endpoint(); }

  CountingSink sink;
  Watchdog watchdog;
  RecordingHandler handler;
  PeerAcceptor acceptor;
  Port port;
};

// A member that calls others. Every name resolves to `addresses`.
struct Caller final : rpc::Directory {
  Caller(LocalIdentity own, std::vector<Endpoint> of_peer) : self(std::move(own)), addresses(std::move(of_peer)) {}
  [[nodiscard]] LocalIdentity identity() const override { return self; }
  [[nodiscard]] PeerGate* gate() const override { return own_gate; }
  [[nodiscard]] std::uint16_t protocol_of(base::NodeId) const override { return link_protocol; }
  Awaitable<base::Result<std::vector<Endpoint>>> resolve(core::Member) override { co_return addresses; }
  void on_dialed(const PeerInfo&) override { ++dial_count; }

  LocalIdentity self;
  std::vector<Endpoint> addresses;
  PeerGate* own_gate = plain_gate();
  std::uint16_t link_protocol = protocol_version_max;
  int dial_count = 0;
  rpc::Dispatcher dispatcher;
  rpc::Client client{*this, dispatcher};
};

// One call on a connection of its own, by the sender of `hello`.
inline Awaitable<rpc::Answer> exchange(Endpoint endpoint, Hello hello, std::string payload, base::Duration timeout,
                                       PeerGate* gate = plain_gate()) {
  Caller caller({hello.cluster, hello.sender, hello.incarnation, hello.sender_name, hello.sender_address, hello.run,
                 hello.takes_part},
                {});
  caller.own_gate = gate;
  rpc::Kind kind = rpc::hello;
  kind.timeout = timeout;
  co_return co_await caller.client.call_at(kind, {endpoint}, hello.receiver, std::move(payload));
}

class RecordingOwner final : public PeerLinkOwner {
 public:
  explicit RecordingOwner(LocalIdentity self) : self(std::move(self)) {}
  [[nodiscard]] LocalIdentity identity() const override { return self; }
  Awaitable<base::Result<std::vector<Endpoint>>> resolve(core::Member) override {
    ++resolve_count;
    if (addresses.empty()) co_return base::Errc::not_found;
    co_return addresses;
  }
  void on_link_up(const PeerInfo&) override { ++up_count; }
  void on_link_down(base::NodeId, std::string) override { ++down_count; }
  void on_no_handshake(base::NodeId) override { ++unanswered_count; }
  void on_round_trip(base::NodeId, base::Duration duration) override { last_round_trip = duration; }
  void on_link_refused(base::NodeId, const Refusal& refusal) override { refusals.push_back(refusal); }

  LocalIdentity self;
  std::vector<Endpoint> addresses;
  std::vector<Refusal> refusals;
  std::optional<base::Duration> last_round_trip;
  int resolve_count = 0;
  int up_count = 0;
  int down_count = 0;
  int unanswered_count = 0;
};

inline PeerLinkOptions quick() {
  PeerLinkOptions options;
  options.backoff_min = base::milliseconds(5);
  options.backoff_max = base::milliseconds(20);
  options.ping_interval = base::milliseconds(30);
  options.idle_timeout = base::milliseconds(300);
  options.dial_timeout = base::milliseconds(500);
  return options;
}

// A member that dials `receiver_id`; its link runs until stop().
struct Dialler {
  Dialler(Executor executor, LocalIdentity self, std::uint64_t receiver_id, std::vector<Endpoint> addresses,
          PeerLinkOptions options = quick())
      : owner(std::move(self)),
        link(executor, {.id = base::NodeId(receiver_id), .name = "peer"}, options, owner, sink, base::Rng(receiver_id)),
        tasks(executor) {
    owner.addresses = std::move(addresses);
    tasks.spawn(link.run());
  }
  Awaitable<void> stop() {
    tasks.cancel();
    co_await tasks.join();
  }
  Awaitable<bool> connected() {
    co_return co_await eventually([this] { return link.is_connected(); });
  }
  [[nodiscard]] core::Message message(core::MessageBody body) const {
    return {.from = owner.self.node, .to = link.peer(), .term = core::Term(1), .body = std::move(body)};
  }

  base::NullLogSink sink;
  RecordingOwner owner;
  PeerLink link;
  TaskGroup tasks;
};

}  // namespace whitewater::net::fixture
