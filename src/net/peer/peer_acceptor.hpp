// PeerAcceptor: the incoming half of the conversation with all members. Shakes hands, keeps at most one connection per
// sender and channel (the newest wins), hands each message that is really meant for this member to its PeerHandler, and
// a snapshot's connection to its SnapshotReceiver. Owned by the server; sessions run in the listener's TaskGroup on the
// reactor thread. Never writes messages: that is PeerLink.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/line_limiter.hpp"
#include "base/log_line.hpp"
#include "core/messages.hpp"
#include "net/peer/frame_stream.hpp"
#include "net/peer/handshake.hpp"
#include "net/peer/peer_gate.hpp"
#include "net/peer/run_table.hpp"
#include "net/peer/snapshot_receiver.hpp"
#include "net/silent_connections.hpp"
#include "net/stream_handler.hpp"
#include "net/watchdog.hpp"

namespace whitewater::net {

// What peers may ask of this member. Called on the reactor thread.
class PeerHandler {
 public:
  virtual ~PeerHandler() = default;
  // This member, as of now.
  [[nodiscard]] virtual LocalIdentity identity() const = 0;
  // An accepted handshake, on any channel: tells which member there is, and at which address.
  virtual void on_hello(const PeerInfo& peer) = 0;
  // What this member tells `peer` about its log. Called after on_hello().
  [[nodiscard]] virtual core::Testimony testimony_for(base::NodeId peer) {
    (void)peer;
    return {};
  }
  // A refused handshake of a dialler that belongs to a cluster. This matters to a member without one: its own disk, or
  // the one before it, may have belonged to that cluster.
  virtual void on_refused_hello(const PeerInfo& dialler) { (void)dialler; }
  virtual void on_message(core::Message message) = 0;
  // After the last message of one read: the moment to act on all of them at once.
  virtual void on_batch_end() {}
  // No connection of this member is left, and all that it has sent is handed over.
  virtual void on_sender_gone(base::NodeId /*member*/) {}
  // A call on the discovery channel, in a frame of this type. Returns the answer; an empty one closes the connection.
  virtual Awaitable<std::string> on_call(PeerInfo from, FrameType type, std::string payload) = 0;
  // A process with this member's identity has called, and it takes part in the cluster. So this process runs on a copy
  // of its disk and has to end (ExitCode::superseded).
  virtual void on_own_original(const PeerInfo& original) = 0;
};

struct PeerAcceptorOptions {
  std::size_t sessions_max = 256;   // that have shaken hands
  std::size_t strangers_max = 256;  // that have not; above it the oldest makes room
  base::Duration handshake_timeout = base::seconds(5);
  base::Duration idle_timeout = base::seconds(10);      // the dialler pings each second
  base::Duration exchange_timeout = base::seconds(10);  // on_call and writing its answer
  SnapshotReceiverOptions snapshot;
  PeerGate* gate = plain_gate();
};

struct PeerAcceptorCounters {
  StreamCounters stream;  // of ended sessions and, when asked, of the running ones
  std::uint64_t accepted = 0;
  std::uint64_t refused = 0;
  base::SharedCount evicted_strangers;    // closed before they had shaken hands, to make room
  std::uint64_t superseded_sessions = 0;  // closed because the sender connected anew
  std::uint64_t received_messages = 0;
  std::uint64_t misrouted_messages = 0;  // from or to another than the handshake's: dropped
  std::uint64_t bad_frames = 0;
};

class PeerAcceptor final : public StreamHandler {
 public:
  // Without a snapshot handler every offer of a snapshot is refused (unsupported_version). All outlive the acceptor.
  PeerAcceptor(PeerHandler& handler, Watchdog& watchdog, base::LogSink& sink, PeerAcceptorOptions options = {},
               SnapshotHandler* snapshot_handler = nullptr);
  ~PeerAcceptor() override;

  Awaitable<void> serve(Stream stream, std::string head) override;
  // While closed, no peer gets an answer from this member. Open at first.
  void set_closed(bool is_closed) { is_closed_ = is_closed; }

  [[nodiscard]] PeerAcceptorCounters counters() const;
  // Bytes that the running sessions have received, for each sender.
  [[nodiscard]] std::map<base::NodeId, std::uint64_t> received_bytes() const;
  // Sessions that have shaken hands.
  [[nodiscard]] std::size_t session_count() const { return session_count_; }
  // The members that are connected to this one, on any channel but discovery's.
  [[nodiscard]] std::set<base::NodeId> senders() const;
  // The gate accepts plain text no more.
  void close_plain_sessions();

 private:
  struct Session;
  using SessionKey = std::pair<base::NodeId, Channel>;

  // Returns the member whose connection it was; zero for a stranger and for a question.
  Awaitable<base::NodeId> run_session(Stream stream, std::string head);
  Awaitable<bool> shake_hands(Session* session);
  Awaitable<void> refuse(Session* session, Refused refused);
  Awaitable<void> read_messages(Session* session);
  Awaitable<void> answer_calls(Session* session);
  Awaitable<void> receive_snapshot(Session* session);
  [[nodiscard]] bool on_read(Session& session, Frame frame);
  [[nodiscard]] bool on_frame(Session& session, const Frame& frame);
  [[nodiscard]] bool deliver(Session& session, const Frame& frame);
  void take_over(Session& session);
  [[nodiscard]] std::optional<base::Instant> last_heard(base::NodeId member, base::RunId run) const;
  void end(Session& session);
  void note_end(const Session& session, error_code error);

  PeerHandler& handler_;
  Watchdog& watchdog_;
  base::LogSink& sink_;
  base::LineLimiter refusals_;
  PeerAcceptorOptions options_;
  SnapshotReceiver snapshot_receiver_;
  RunTable runs_;
  std::set<Session*> sessions_;             // all of them, in no particular order
  std::map<SessionKey, Session*> current_;  // after the handshake, one per sender and channel
  std::vector<core::Message> decoded_;
  PeerAcceptorCounters counters_;
  SilentConnections strangers_;
  std::size_t session_count_ = 0;
  bool is_closed_ = false;
};

}  // namespace whitewater::net
