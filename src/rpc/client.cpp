#include "rpc/client.hpp"

#include <sys/socket.h>

#include <boost/scope/scope_exit.hpp>

#include "net/task_group.hpp"
#include "net/timeout.hpp"

namespace whitewater::rpc {
namespace {

using base::Errc;

// The timeout for connecting to each of a peer's addresses.
constexpr base::Duration dial_timeout = base::milliseconds(1500);
// An idle connection is not reused after this time, which is half of the peer's idle timeout.
constexpr base::Duration idle_time_max = base::seconds(5);
// A connection is not reused after this age, so that a new handshake checks the certificates' validity dates again.
constexpr base::Duration connection_age_max = base::seconds(60);
// If a peer accepts a connection but a request then gets no response for `silence_min`, the network may be dropping
// large packets. As a workaround, requests to that peer use small TCP segments for `small_segments_time`.
constexpr base::Duration silence_min = base::seconds(1);
constexpr base::Duration small_segments_time = base::seconds(60);
constexpr base::Duration retry_pause = base::milliseconds(50);

struct Framing {
  net::FrameType type;
  std::size_t answer_bytes_max;
  std::uint16_t kept_since;  // The first peer protocol version in which the connection stays open after the response.
};

// Returns the frame type and limits for an RPC kind. Repair responses carry log entries or store records, so they need
// a larger frame.
Framing framing_of(Kind kind) {
  if (kind == repair) return {net::FrameType::repair, net::frame_payload_bytes_max, repair.protocol};
  return {net::FrameType::bootstrap, net::bootstrap_payload_bytes_max, net::protocol_version_kept_calls};
}

bool may_keep(Kind kind, std::uint16_t protocol) { return protocol >= framing_of(kind).kept_since; }

// Returns true if the peer has closed this idle connection. A peer sends no data on an idle connection, so anything
// readable means that it is unusable.
bool has_ended(net::FrameStream& stream) {
  char byte = 0;
  return ::recv(stream.socket().native_handle(), &byte, 1, MSG_PEEK | MSG_DONTWAIT) >= 0 || errno != EAGAIN;
}

net::Awaitable<Answer> send_and_receive(Kind kind, net::FrameStream* stream, std::string request) {
  const Framing framing = framing_of(kind);
  stream->decoder().set_payload_bytes_max(framing.answer_bytes_max);
  if (const auto sent = co_await stream->write(net::encode_frame(framing.type, request)); !sent) co_return sent.error();
  const auto frame = co_await stream->read_frame();
  if (!frame) co_return frame.error();
  if (frame->type != framing.type) co_return Errc::malformed;
  co_return std::string(frame->payload);
}

}  // namespace

net::Hello Client::hello_to(base::NodeId receiver) const {
  return net::make_hello(directory_.identity(), net::Channel::discovery, receiver);
}

Client::Connection Client::take_connection(Kind kind, base::NodeId member) {
  const net::PeerGate& gate = *directory_.gate();
  std::erase_if(idle_, [&, now = net::now()](const Connection& one) {
    const bool is_trusted = one.tls == gate.tls() && (one.dialed.peer.is_encrypted || gate.may_dial_plain());
    return !is_trusted || now - one.used_at > idle_time_max || now - one.opened_at > connection_age_max;
  });
  std::erase_if(timed_out_, [now = net::now()](const auto& item) { return now - item.second > small_segments_time; });
  Connection fresh{hello_to(member)};
  if (timed_out_.contains(member)) fresh.segments = net::Segments::small;
  const auto fits = [&](const Connection& one) {
    return one.hello == fresh.hello && one.segments == fresh.segments && may_keep(kind, one.dialed.peer.version);
  };
  for (auto found = idle_.begin(); (found = std::find_if(found, idle_.end(), fits)) != idle_.end();) {
    Connection kept = std::move(*found);
    found = idle_.erase(found);
    if (!has_ended(*kept.dialed.stream)) return kept;
  }
  return fresh;
}

net::Awaitable<Answer> Client::exchange(Kind kind, Connection* connection, std::string request) {
  if (request.size() > net::bootstrap_payload_bytes_max) co_return Errc::limit_exceeded;
  if (!connection->dialed.stream) {
    connection->tls = directory_.gate()->tls();
    connection->opened_at = net::now();
    auto dialed = co_await net::dial_any(connection->endpoints, connection->hello, dial_timeout, directory_.gate(), {},
                                         connection->segments);
    if (!dialed) co_return dialed.error();
    connection->dialed = std::move(*dialed);
    directory_.on_dialed(connection->dialed.peer);
  }
  const net::PeerInfo& peer = connection->dialed.peer;
  if (kind.caller != Caller::anybody && peer.cluster != connection->hello.cluster) co_return Errc::wrong_cluster;
  if (peer.version < kind.protocol) co_return Errc::unsupported_version;
  if (request.empty()) co_return std::string();
  co_return co_await net::with_timeout(send_and_receive(kind, connection->dialed.stream.get(), std::move(request)),
                                       kind.timeout);
}

net::Awaitable<Answer> Client::call(Kind kind, core::Member member, std::string request, base::Duration limit) {
  const std::uint16_t protocol = directory_.protocol_of(member.id);
  if (protocol == 0 && kind.caller == Caller::member) co_return Errc::connection_lost;
  if (protocol != 0 && protocol < kind.protocol) co_return Errc::unsupported_version;

  const net::Executor executor = co_await net::asio::this_coro::executor;
  std::list<net::Event>& queue = queues_[{member.id, kind.number}];
  const auto turn = queue.emplace(queue.end(), executor);
  const boost::scope::scope_exit leave([&] {
    queue.erase(turn);
    if (queue.size() >= calls_in_flight_max) std::next(queue.begin(), calls_in_flight_max - 1)->notify();
    if (queue.empty()) queues_.erase({member.id, kind.number});
  });
  if (queue.size() > calls_in_flight_max && !co_await turn->wait_for(kind.timeout)) co_return Errc::timed_out;

  Connection connection = take_connection(kind, member.id);
  if (!connection.dialed.stream) {
    auto endpoints = co_await directory_.resolve(member);
    if (!endpoints) co_return endpoints.error();
    connection.endpoints = std::move(*endpoints);
  }
  Answer answer = Errc::cancelled;
  {
    // If the member stays silent, note that in `timed_out_`, so that later requests use small TCP segments. A scope
    // guard does this because the co_await below throws if the caller cancels the request.
    const boost::scope::scope_exit note_silence([&, began = net::now()] {
      if (!answer && connection.dialed.stream && net::now() - began >= silence_min) timed_out_[member.id] = net::now();
    });
    answer = co_await net::with_timeout(exchange(kind, &connection, std::move(request)), limit);
  }
  connection.used_at = net::now();
  if (!answer) {
    // Drop all idle connections to this member. It may have moved without closing them, and each one would cost another
    // timeout.
    std::erase_if(idle_, [&](const Connection& one) { return one.hello.receiver == member.id; });
  } else if (may_keep(kind, connection.dialed.peer.version)) {
    idle_.push_front(std::move(connection));
  }
  co_return answer;
}

net::Awaitable<Answer> Client::call_leader(Kind kind, const core::Node* node, std::string request,
                                           base::Instant give_up, bool (*should_retry)(const Answer&)) {
  for (;; co_await net::sleep_for(retry_pause)) {
    Answer answer = Errc::no_leader;
    if (node->leader() == node->id()) {
      answer = co_await own_.answer(kind.number, Caller::member, {node->id(), request});
    } else if (const core::Member* leader = node->configuration().find(node->leader())) {
      answer = co_await call(kind, *leader, request);
    }
    if (should_retry == nullptr || !should_retry(answer) || net::now() >= give_up) co_return answer;
  }
}

net::Awaitable<void> Client::call_into(Kind kind, Answers::value_type* slot, std::string request,
                                       base::Duration limit) {
  if (directory_.protocol_of(slot->first.id) != 0)
    slot->second = co_await call(kind, slot->first, std::move(request), limit);
}

net::Awaitable<Client::Answers> Client::call_all(Kind kind, const core::Node* node, std::string request,
                                                 base::Duration limit) {
  Answers answers;
  for (const core::Member& member : node->configuration().members()) {
    if (member.id != node->id()) answers.emplace_back(member, Errc::connection_lost);
  }
  net::TaskGroup calls(co_await net::asio::this_coro::executor);
  for (auto& slot : answers) calls.spawn(call_into(kind, &slot, request, limit));
  co_await calls.join();
  co_return answers;
}

net::Awaitable<Answer> Client::call_at(Kind kind, std::vector<net::Endpoint> endpoints, base::NodeId receiver,
                                       std::string request) {
  Connection connection{hello_to(receiver), std::move(endpoints)};
  co_return co_await exchange(kind, &connection, std::move(request));
}

}  // namespace whitewater::rpc
