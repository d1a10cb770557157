#include "net/peer/peer_link.hpp"

#include <boost/system/system_error.hpp>
#include <utility>

#include "base/assert.hpp"
#include "base/codec.hpp"
#include "net/socket_util.hpp"
#include "net/timeout.hpp"

namespace whitewater::net {
namespace {

[[noreturn]] void fail(error_code error) { throw boost::system::system_error(error); }

bool is_power_of_two(std::uint64_t number) { return (number & (number - 1)) == 0; }

std::string encode_ping(base::Instant time) {
  std::string payload;
  base::ByteWriter(payload).u64(static_cast<std::uint64_t>(time.since_start.count()));
  return payload;
}

}  // namespace

PeerLink::PeerLink(Executor executor, core::Member peer, PeerLinkOptions options, PeerLinkOwner& owner,
                   base::LogSink& sink, base::Rng rng)
    : executor_(executor),
      peer_(std::move(peer)),
      options_(options),
      owner_(owner),
      sink_(sink),
      backoff_(options.backoff_min, options.backoff_max, rng),
      queue_(options.queue),
      loop_(executor),
      wake_writer_(executor),
      backoff_timer_(executor) {
  WW_ASSERT(!peer_.id.is_zero());
}

bool PeerLink::send(core::Message message) {
  const bool is_queued = enqueue(std::move(message));
  if (is_connected_) wake_writer_.notify();
  return is_queued;
}

bool PeerLink::send_at_once(core::Message message) {
  const bool is_queued = enqueue(std::move(message));
  // A writer that does not wait looks at the queue when its write has ended.
  if (is_connected_) wake_writer_.resume_now();
  return is_queued;
}

bool PeerLink::enqueue(core::Message message) {
  WW_ASSERT(message.to == peer_.id);
  const bool is_unknown_there = version_ < version_needed(message);
  if (loop_.is_cancelled() || (!is_connected_ && !SendQueue::is_urgent(message)) || is_unknown_there) {
    ++counters_.dropped_messages;
    return false;
  }
  // Only messages that wait for a connection get stale, so the clock is read only for them.
  return queue_.push(std::move(message), is_connected_ ? base::Instant() : now());
}

void PeerLink::redial_soon() {
  backoff_.reset();
  backoff_timer_.cancel();
}

PeerLinkCounters PeerLink::counters() const {
  auto result = counters_;
  result.dropped_messages += queue_.dropped_count();
  if (stream_ != nullptr) result.stream += stream_->counters();
  return result;
}

Awaitable<void> PeerLink::run() {
  loop_.spawn(link_loop());
  co_await loop_.join();
}

void PeerLink::close() { loop_.cancel(); }

Awaitable<void> PeerLink::link_loop() {
  for (;;) {
    auto dialed = co_await dial();
    while (dialed) {
      const Endpoint endpoint = dialed->endpoint;
      const error_code why = co_await serve(std::move(*dialed));
      // A peer that accepts and hangs up at once is dialled more and more rarely, like one that does not answer.
      if (now() - connected_at_ < options_.lasting_min) break;
      backoff_.reset();
      if (why == base::Errc::timed_out) break;
      // The same address, without a look-up: its answer tells at once whether the peer's process has ended.
      dialed = co_await dial_at(std::vector<Endpoint>(1, endpoint));
    }
    if (dialed.has_error()) note_failure(dialed.error().message());
    co_await wait_backoff();
  }
}

Awaitable<base::Result<DialedPeer>> PeerLink::dial() {
  auto addresses = co_await with_timeout(owner_.resolve(peer_), options_.resolve_timeout);
  if (addresses.has_error()) co_return addresses.error();
  co_return co_await dial_at(std::move(*addresses));
}

Awaitable<base::Result<DialedPeer>> PeerLink::dial_at(std::vector<Endpoint> endpoints) {
  const auto hello = make_hello(owner_.identity(), options_.channel, peer_.id, owner_.testimony_for(peer_.id));
  bool has_answered = false;
  auto dialed = co_await dial_any(std::move(endpoints), hello, options_.dial_timeout, options_.gate,
                                  [this, &has_answered](const Refusal& refusal) {
                                    ++counters_.refusals;
                                    has_answered |= refusal.node == peer_.id;
                                    owner_.on_link_refused(peer_.id, refusal);
                                  });
  if (!dialed && !has_answered && dialed.error() != base::Errc::not_trusted) owner_.on_no_handshake(peer_.id);
  co_return dialed;
}

// A renewal loses no message: 1. The writer stops between two batches and closes its half. 2. The peer reads all of it and
// closes too. 3. The link dials at once. It counts as connected meanwhile, so new messages wait in the queue.
Awaitable<error_code> PeerLink::serve(DialedPeer dialed) {
  queue_.drop_older_than(now() - options_.stale_after);
  error_code why;
  try {
    for (;;) {
      on_connected(dialed);
      why = co_await run_loops(dialed.stream.get());
      if (!is_renewing_) break;
      auto next = co_await dial();
      if (!next || next->peer.version != version_) break;
      counters_.stream += stream_->counters();
      dialed = std::move(*next);
    }
  } catch (const boost::system::system_error&) {
    on_disconnected("cancelled");
    throw;
  }
  on_disconnected(why.message());
  co_return why;
}

Awaitable<error_code> PeerLink::run_loops(FrameStream* stream) {
  TaskGroup tasks(executor_);
  tasks.spawn(write_loop(stream));
  tasks.spawn(read_loop(stream));
  tasks.spawn(ping_loop());
  error_code why;
  try {
    co_await tasks.join();
  } catch (const boost::system::system_error& failure) {
    why = failure.code();
    if (is_cancelled(why)) throw;
  }
  co_return why;
}

void PeerLink::on_connected(const DialedPeer& dialed) {
  ++counters_.connects;
  failures_in_a_row_ = 0;
  connected_at_ = now();
  is_renewing_ = false;
  last_heard_ = now();
  ping_sent_.reset();
  is_ping_due_ = true;  // the first one at once: it measures the round trip
  stream_ = dialed.stream.get();
  version_ = dialed.peer.version;
  is_connected_ = true;
  sink_.info("net", "connected to a peer",
             {{"peer", base::to_hex(peer_.id)},
              {"name", dialed.peer.name},
              {"channel", to_string(options_.channel)},
              {"tls", is_encrypted() ? "yes" : "no"},
              {"peer_incarnation", dialed.peer.incarnation.value}});
  owner_.on_link_up(dialed.peer);
}

void PeerLink::on_disconnected(const std::string& why) {
  WW_ASSERT(is_connected_);
  counters_.stream += stream_->counters();
  stream_ = nullptr;
  is_connected_ = false;
  // Messages for the broken connection will be out of date when the next one stands. Raft sends them again.
  queue_.clear();
  sink_.info("net", "lost the connection to a peer",
             {{"peer", base::to_hex(peer_.id)}, {"name", peer_.name}, {"cause", why}});
  owner_.on_link_down(peer_.id, why);
}

Awaitable<void> PeerLink::write_loop(FrameStream* stream) {
  // The peer sends nothing larger than a pong on this connection.
  stream->decoder().set_payload_bytes_max(handshake_payload_bytes_max);
  for (;;) {
    while (queue_.empty() && !is_ping_due_ && !is_renewing_) co_await wake_writer_.wait();
    is_renewing_ = is_renewing_ || stream->stream().is_withdrawn();
    if (is_renewing_) {
      end_sending(stream->socket());
      co_return;
    }
    if (!is_encrypted() && !options_.gate->may_dial_plain()) fail(base::Errc::not_trusted);
    fill_batch();
    const auto written = co_await stream->write(&batch_);
    if (written.has_error()) fail(written.error());
  }
}

void PeerLink::fill_batch() {
  batch_.clear();
  taken_.clear();
  if (is_ping_due_) {
    is_ping_due_ = false;
    ping_sent_ = now();
    batch_.add_frame(FrameType::ping, encode_ping(*ping_sent_));
  }
  queue_.take_batch(options_.write_bytes_max, taken_);
  for (auto& message : taken_) {
    adapt_to_version(message, version_);
    batch_.add_message(message);
  }
  counters_.sent_messages += taken_.size();
  taken_.clear();
  batch_.seal();
}

Awaitable<void> PeerLink::read_loop(FrameStream* stream) {
  for (;;) {
    const auto frame = co_await stream->read_frame();
    if (frame.has_error()) fail(frame.error());
    if (frame->type != FrameType::pong) fail(base::Errc::malformed);
    last_heard_ = now();
    if (frame->payload == pong_renew && is_encrypted()) {
      is_renewing_ = true;
      wake_writer_.notify();
    }
    if (ping_sent_ && frame->payload == encode_ping(*ping_sent_)) {
      owner_.on_round_trip(peer_.id, last_heard_ - *ping_sent_);
      ping_sent_.reset();
    }
  }
}

Awaitable<void> PeerLink::ping_loop() {
  for (;;) {
    const auto before = now();
    co_await sleep_aligned(options_.ping_interval);
    const auto time = now();
    // If this process stalled, the peer was not silent: its answers may be waiting in the socket.
    if (time - before > options_.ping_interval + options_.idle_timeout / 2) last_heard_ = time;
    if (time - last_heard_ > options_.idle_timeout) fail(base::Errc::timed_out);
    is_ping_due_ = true;
    wake_writer_.notify();
  }
}

Awaitable<void> PeerLink::wait_backoff() {
  backoff_timer_.expires_after(backoff_.take_wait());
  // redial_soon() cuts this short. After a cancellation of the coroutine the next await throws.
  co_await backoff_timer_.async_wait(as_result);
}

void PeerLink::note_failure(const std::string& why) {
  ++failures_in_a_row_;
  // Logs the first, second, fourth, ... failure, so that a peer that is away for a day does not fill the log.
  if (!is_power_of_two(failures_in_a_row_)) return;
  sink_.warn(
      "net", "cannot reach a peer, trying again",
      {{"peer", base::to_hex(peer_.id)}, {"name", peer_.name}, {"cause", why}, {"attempts", failures_in_a_row_}});
}

}  // namespace whitewater::net
