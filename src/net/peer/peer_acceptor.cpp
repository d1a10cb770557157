#include "net/peer/peer_acceptor.hpp"

#include <utility>

#include "base/assert.hpp"
#include "net/refusals.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration refusal_linger = base::seconds(1);
constexpr base::Duration refusal_line_interval = base::seconds(600);  // of one cause at one address

bool is_bad_frame(error_code error) {
  return error == base::Errc::malformed || error == base::Errc::checksum_mismatch ||
         error == base::Errc::limit_exceeded;
}

}  // namespace

// One connection. After the handshake it registers itself as its sender's current one, and it leaves the register when
// it ends.
struct PeerAcceptor::Session {
  Session(PeerAcceptor& acceptor, Stream accepted, std::string_view head)
      : owner(acceptor),
        stream(std::move(accepted), head, handshake_payload_bytes_max),
        deadline(acceptor.watchdog_, [this] { abort_connection(stream.socket()); }) {
    owner.sessions_.insert(this);
  }
  ~Session() {
    const auto current = owner.current_.find({peer.node, peer.channel});
    if (current != owner.current_.end() && current->second == this) owner.current_.erase(current);
    owner.counters_.stream += stream.counters();
    owner.sessions_.erase(this);
    if (has_shaken_hands) --owner.session_count_;
  }
  Session(const Session&) = delete;
  Session& operator=(const Session&) = delete;

  PeerAcceptor& owner;
  FrameStream stream;
  Deadline deadline;
  PeerInfo peer;  // valid after the handshake
  base::Instant heard_at;
  bool has_shaken_hands = false;
  base::NodeId self;           // this member, as it introduced itself
  bool is_ended = false;       // superseded, or its sender was removed: its messages no longer count
  std::string pong;            // the answer to the newest ping, to be written
  bool has_delivered = false;  // since the last on_batch_end
};

PeerAcceptor::PeerAcceptor(PeerHandler& handler, Watchdog& watchdog, base::LogSink& sink, PeerAcceptorOptions options,
                           SnapshotHandler* snapshot_handler)
    : handler_(handler),
      watchdog_(watchdog),
      sink_(sink),
      refusals_(1, refusal_line_interval),
      options_(options),
      snapshot_receiver_(snapshot_handler, sink, options.snapshot),
      strangers_(options.strangers_max, counters_.evicted_strangers) {}

PeerAcceptor::~PeerAcceptor() { WW_ASSERT_MSG(sessions_.empty(), "the acceptor outlives its sessions"); }

Awaitable<void> PeerAcceptor::serve(Stream stream, std::string head) {
  if (is_closed_) co_return;
  const base::NodeId sender = co_await run_session(std::move(stream), std::move(head));
  if (!sender.is_zero() && !senders().contains(sender)) handler_.on_sender_gone(sender);
}

Awaitable<base::NodeId> PeerAcceptor::run_session(Stream stream, std::string head) {
  Session session(*this, std::move(stream), head);
  session.deadline.arm(options_.handshake_timeout);
  {
    const SilentConnections::Entry stranger(strangers_, session.stream.socket());
    if (!co_await shake_hands(&session)) co_return base::NodeId{};
  }
  if (session.peer.channel == Channel::discovery) {
    co_await answer_calls(&session);
    co_return base::NodeId{};
  }
  if (session.peer.channel == Channel::snapshot) {
    co_await receive_snapshot(&session);
  } else {
    co_await read_messages(&session);
  }
  co_return session.peer.node;
}

Awaitable<bool> PeerAcceptor::shake_hands(Session* session) {
  const auto frame = co_await session->stream.read_frame();
  if (frame.has_error()) {
    ++counters_.bad_frames;
    co_return false;
  }
  // Before anything that the hello says is noted anywhere.
  const bool is_encrypted = session->stream.stream().is_encrypted();
  if (!is_encrypted && !options_.gate->accepts_plain()) {
    co_await refuse(session, refuse_plain_text(*frame));
    co_return false;
  }
  const auto self = handler_.identity();
  const LastHeard last_heard = [this](base::NodeId member, base::RunId run) { return this->last_heard(member, run); };
  auto decision = on_first_frame(*frame, self, {now(), runs_, last_heard});
  if (std::holds_alternative<Accepted>(decision) && session_count_ >= options_.sessions_max) {
    decision = Refused{.refusal = {.reason = RefusalReason::overloaded,
                                   .cluster = self.cluster,
                                   .node = self.node,
                                   .incarnation = self.incarnation,
                                   .text = "this member has too many peer connections"}};
  }
  if (const auto* refused = std::get_if<Refused>(&decision)) {
    co_await refuse(session, *refused);
    co_return false;
  }
  auto& accepted = std::get<Accepted>(decision);
  session->peer = std::move(accepted.peer);
  session->peer.source = remote_address(session->stream.socket());
  session->peer.is_encrypted = is_encrypted;
  session->self = self.node;
  session->has_shaken_hands = true;
  ++session_count_;
  ++counters_.accepted;
  take_over(*session);
  session->heard_at = now();
  options_.gate->on_met(session->peer);
  if (is_encrypted) accepted.reply.closure = options_.gate->closure();
  handler_.on_hello(session->peer);
  accepted.reply.testimony = handler_.testimony_for(session->peer.node);
  const auto sent = co_await session->stream.write(encode_frame(FrameType::hello_reply, encode(accepted.reply)));
  co_return sent.has_value();
}

Awaitable<void> PeerAcceptor::refuse(Session* session, Refused refused) {
  ++counters_.refused;
  ++count_of(RefusalKind::peer_handshake);
  // A member may dial itself because its list of peers names it too.
  const bool is_harmless = refused.refusal.reason == RefusalReason::self_connection && !refused.is_own_original;
  const std::string cause(to_string(refused.refusal.reason));
  const auto from = remote_address(session->stream.socket());
  if (const auto left_out = refusals_.take(now(), cause + " " + from)) {
    std::vector<base::LogField> fields{{"cause", cause}, {"detail", refused.refusal.text}, {"from", from}};
    if (*left_out != 0) fields.emplace_back("repeated", *left_out);
    sink_.write({is_harmless ? base::LogLevel::info : base::LogLevel::warn, "net", "refused a peer connection",
                 std::move(fields)});
  }
  if (refused.is_own_original) handler_.on_own_original(refused.dialler);
  if (!refused.dialler.cluster.is_zero()) handler_.on_refused_hello(refused.dialler);
  const auto sent = co_await session->stream.write(encode_frame(FrameType::refused, encode(refused.refusal)));
  if (sent.has_value()) {
    co_await close_politely(&session->stream.socket(), refusal_discard_bytes_max, refusal_linger);
  }
}

// The newest connection of a sender wins: an older one is half dead, or of an earlier run.
void PeerAcceptor::take_over(Session& session) {
  const bool speaks_for_member = runs_.current(session.peer.node) == session.peer.run;
  for (auto it = current_.lower_bound({session.peer.node, Channel::raft});
       it != current_.end() && it->first.first == session.peer.node; ++it) {
    auto& other = *it->second;
    const bool is_other_run = speaks_for_member && other.peer.run != session.peer.run;
    if (other.peer.channel != session.peer.channel && !is_other_run) continue;
    ++counters_.superseded_sessions;
    end(other);
  }
  // Only a handshake judges a run, so an earlier run must not go on calling over a connection that it has kept.
  for (Session* other : sessions_) {
    const bool is_caller = other->peer.channel == Channel::discovery && other->peer.node == session.peer.node;
    if (speaks_for_member && is_caller && other->peer.run != session.peer.run) end(*other);
  }
  if (session.peer.channel != Channel::discovery) current_[{session.peer.node, session.peer.channel}] = &session;
}

std::optional<base::Instant> PeerAcceptor::last_heard(base::NodeId member, base::RunId run) const {
  std::optional<base::Instant> heard;
  for (auto it = current_.lower_bound({member, Channel::raft}); it != current_.end() && it->first.first == member;
       ++it) {
    const Session& session = *it->second;
    if (session.is_ended || session.peer.run != run) continue;
    heard = std::max(heard.value_or(session.heard_at), session.heard_at);
  }
  return heard;
}

void PeerAcceptor::end(Session& session) {
  session.is_ended = true;
  abort_connection(session.stream.socket());
}

void PeerAcceptor::close_plain_sessions() {
  for (auto* session : sessions_) {
    if (session->has_shaken_hands && !session->peer.is_encrypted) end(*session);
  }
}

Awaitable<void> PeerAcceptor::read_messages(Session* session) {
  auto& stream = session->stream;
  stream.decoder().set_payload_bytes_max(frame_payload_bytes_max);
  for (;;) {
    session->deadline.arm(options_.idle_timeout);
    auto frame = co_await stream.read_frame();
    if (frame.has_error() || session->is_ended) {
      note_end(*session, frame.has_error() ? frame.error() : error_code());
      co_return;
    }
    if (!on_read(*session, std::move(*frame))) {
      note_end(*session, base::Errc::malformed);
      co_return;
    }
    if (!session->pong.empty()) {
      const auto sent = co_await stream.write(std::exchange(session->pong, {}));
      if (sent.has_error()) co_return;
    }
  }
}

// Everything that one read brought, then one on_batch_end for all of it.
bool PeerAcceptor::on_read(Session& session, Frame frame) {
  session.has_delivered = false;
  session.heard_at = now();
  bool is_good = true;
  for (;;) {
    is_good = on_frame(session, frame);
    if (!is_good || session.is_ended) break;
    auto more = session.stream.take_buffered_frame();
    is_good = more.has_value();
    if (!is_good || !more->has_value()) break;
    frame = std::move(**more);
  }
  if (session.has_delivered) handler_.on_batch_end();
  return is_good;
}

bool PeerAcceptor::on_frame(Session& session, const Frame& frame) {
  switch (frame.type) {
    case FrameType::messages:
      return deliver(session, frame);
    case FrameType::ping:
      session.pong = encode_frame(FrameType::pong, session.stream.stream().is_withdrawn() ? pong_renew : frame.payload);
      return frame.payload.size() <= handshake_payload_bytes_max;
    case FrameType::hello:
    case FrameType::hello_reply:
    case FrameType::refused:
    case FrameType::bootstrap:
    case FrameType::pong:
    case FrameType::snapshot_offer:
    case FrameType::snapshot_offer_reply:
    case FrameType::snapshot_chunk:
    case FrameType::snapshot_compressed_chunk:
    case FrameType::snapshot_ack:
    case FrameType::snapshot_end:
    case FrameType::snapshot_done:
    case FrameType::repair:
      return false;
  }
  return false;
}

bool PeerAcceptor::deliver(Session& session, const Frame& frame) {
  decoded_.clear();
  const auto decoded = decode_messages(frame.payload, frame.owner, decoded_);
  if (decoded.has_error()) return false;
  // Moved out of the member variable: a handler may end this session or start another read.
  auto messages = std::move(decoded_);
  for (auto& message : messages) {
    // The handshake proved sender and receiver. A message that names others is dropped.
    if (message.from != session.peer.node || message.to != session.self) {
      ++counters_.misrouted_messages;
      continue;
    }
    if (session.is_ended) break;
    ++counters_.received_messages;
    session.has_delivered = true;
    handler_.on_message(std::move(message));
  }
  messages.clear();
  decoded_ = std::move(messages);
  return true;
}

Awaitable<void> PeerAcceptor::answer_calls(Session* session) {
  auto& stream = session->stream;
  stream.decoder().set_payload_bytes_max(bootstrap_payload_bytes_max);
  for (bool is_kept = true; is_kept;) {
    session->deadline.arm(options_.idle_timeout);
    const auto frame = co_await stream.read_frame();
    if (session->is_ended || stream.stream().is_withdrawn()) co_return;
    const bool is_repair = frame && frame->type == FrameType::repair;
    if (!frame || (!is_repair && frame->type != FrameType::bootstrap)) {
      if (frame || is_bad_frame(frame.error())) ++counters_.bad_frames;
      co_return;
    }
    session->deadline.arm(options_.exchange_timeout);
    const auto answer = co_await handler_.on_call(session->peer, frame->type, std::string(frame->payload));
    if (answer.empty() || (!is_repair && answer.size() > bootstrap_payload_bytes_max)) co_return;
    session->deadline.arm(options_.exchange_timeout);
    if (!co_await stream.write(encode_frame(frame->type, answer))) co_return;
    is_kept = is_repair || session->peer.version >= protocol_version_kept_calls;
  }
  co_await close_politely(&stream.socket(), refusal_discard_bytes_max, refusal_linger);
}

Awaitable<void> PeerAcceptor::receive_snapshot(Session* session) {
  const auto ended = co_await snapshot_receiver_.serve({.stream = &session->stream,
                                                        .deadline = &session->deadline,
                                                        .from = session->peer,
                                                        .is_ended = &session->is_ended});
  note_end(*session, ended.has_error() ? ended.error() : error_code());
}

void PeerAcceptor::note_end(const Session& session, error_code error) {
  std::string cause = error ? error.message() : "closed here";
  if (session.is_ended) cause = "superseded by a newer connection, or the member was removed";
  if (session.deadline.has_expired()) cause = "nothing heard within the idle timeout";
  if (is_bad_frame(error) && !session.is_ended) ++counters_.bad_frames;
  sink_.info("net", "a peer's connection ended",
             {{"peer", base::to_hex(session.peer.node)}, {"name", session.peer.name}, {"cause", cause}});
}

std::map<base::NodeId, std::uint64_t> PeerAcceptor::received_bytes() const {
  std::map<base::NodeId, std::uint64_t> out;
  for (const auto& [sender, session] : current_) out[sender.first] += session->stream.counters().received_bytes;
  return out;
}

std::set<base::NodeId> PeerAcceptor::senders() const {
  std::set<base::NodeId> out;
  for (const auto& [sender, session] : current_) out.insert(sender.first);
  return out;
}

PeerAcceptorCounters PeerAcceptor::counters() const {
  auto result = counters_;
  for (const auto* session : sessions_) result.stream += session->stream.counters();
  return result;
}

}  // namespace whitewater::net
