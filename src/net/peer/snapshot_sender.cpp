#include "net/peer/snapshot_sender.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "base/token_bucket.hpp"
#include "net/peer/peer_dial.hpp"
#include "net/peer/snapshot_fsm.hpp"
#include "net/timeout.hpp"
#include "net/worker_thread.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration source_wait_max = base::seconds(7);  // the receiver gives up after 10 s without a frame
constexpr base::Duration source_poll_interval = base::milliseconds(10);
static_assert(snapshot_payload_bytes_max <= frame_payload_bytes_max);

constexpr std::size_t window_chunks_max = 64;
// At a low rate chunks are smaller, about this many a second: the stream is even, and the receiver hears from the
// sender.
constexpr std::uint64_t chunks_per_s_min = 8;
constexpr std::size_t paced_chunk_bytes_min = 4096;

// One connection's state, in the frame of send_snapshot.
struct Sending {
  Sending(DialedPeer dialed, SnapshotSource& source, SnapshotProgress& progress, SnapshotSendOptions options)
      : stream(std::move(dialed.stream)),
        compresses(dialed.peer.version >= protocol_version_compressed_chunks),
        source(source),
        progress(progress),
        options(options),
        fsm(options.window_chunks),
        chunk_bytes(options.chunk_bytes) {
    if (options.rate_bytes_per_s == 0) return;
    const auto rate = std::max(options.rate_bytes_per_s, snapshot_rate_bytes_per_s_min);
    chunk_bytes = std::min<std::size_t>(chunk_bytes, std::max(rate / chunks_per_s_min, paced_chunk_bytes_min));
    bucket.emplace(rate, chunk_bytes);
  }

  std::unique_ptr<FrameStream> stream;
  bool compresses;
  SnapshotSource& source;
  SnapshotProgress& progress;
  SnapshotSendOptions options;
  SnapshotSendFsm fsm;
  std::size_t chunk_bytes;
  std::optional<base::TokenBucket> bucket;
  std::optional<base::Index> installed;
  WorkerThread reader{"snapshot-read"};
};

struct ChunkFrame {
  std::string bytes;  // empty at the end of the snapshot
  std::size_t content_bytes = 0;
};

// Runs on the reader's thread.
base::Result<ChunkFrame> make_chunk_frame(SnapshotSource& source, std::size_t bytes_max, std::uint64_t sequence,
                                          bool compresses) {
  const auto content = source.next_chunk(bytes_max);
  if (content.has_error()) return content.error();
  if (content->empty()) return ChunkFrame();
  const SnapshotChunk chunk{.sequence = sequence, .bytes = *content};
  const auto compressed = compresses ? encode_compressed(chunk) : std::nullopt;
  return ChunkFrame{compressed ? encode_frame(FrameType::snapshot_compressed_chunk, *compressed)
                               : encode_frame(FrameType::snapshot_chunk, encode(chunk)),
                    content->size()};
}

Awaitable<base::Result<void>> write(Sending* sending, FrameType type, std::string payload) {
  co_return co_await with_timeout(sending->stream->write(encode_frame(type, payload)), sending->options.idle_timeout);
}

Awaitable<base::Result<void>> offer_and_seek(Sending* sending, SnapshotOffer offer) {
  const auto written = co_await write(sending, FrameType::snapshot_offer, encode(offer));
  if (written.has_error()) co_return written.error();
  const auto frame = co_await with_timeout(sending->stream->read_frame(), sending->options.offer_timeout);
  if (frame.has_error()) co_return frame.error();
  if (frame->type != FrameType::snapshot_offer_reply) co_return base::Errc::malformed;
  const auto reply = decode_snapshot_offer_reply(frame->payload);
  if (reply.has_error()) co_return reply.error();
  if (reply->refusal) co_return *reply->refusal;
  sending->progress.is_accepted = true;
  sending->progress.is_resumed = !reply->position.empty();
  co_return sending->source.seek(reply->position);
}

base::Result<void> on_answer(Sending& sending, const Frame& frame) {
  const auto outcome = sending.fsm.on_frame(frame);
  if (outcome.has_error()) return outcome.error();
  sending.installed = *outcome;
  sending.progress.acked_chunks = sending.fsm.acked_count();
  sending.progress.is_installing = sending.fsm.is_installing();
  return {};
}

// Takes answers that an earlier read has brought; never waits.
base::Result<void> take_buffered_answers(Sending& sending) {
  while (!sending.installed) {
    const auto frame = sending.stream->take_buffered_frame();
    if (frame.has_error()) return frame.error();
    if (!frame->has_value()) return {};
    const auto taken = on_answer(sending, **frame);
    if (taken.has_error()) return taken.error();
  }
  return {};
}

Awaitable<base::Result<void>> await_answer(Sending* sending, base::Duration limit) {
  const auto frame = co_await with_timeout(sending->stream->read_frame(), limit);
  if (frame.has_error()) co_return frame.error();
  const auto taken = on_answer(*sending, *frame);
  if (taken.has_error()) co_return taken.error();
  co_return take_buffered_answers(*sending);
}

// A receiver that fails says why and closes the connection. Look for its reason before reporting the failed write.
Awaitable<base::Result<void>> explain(Sending* sending, error_code failure) {
  if (failure == base::Errc::timed_out) co_return failure;
  for (std::size_t i = 0; i <= sending->options.window_chunks; ++i) {
    const auto taken = co_await await_answer(sending, sending->options.idle_timeout);
    if (taken.has_error()) {
      const bool is_an_answer = taken.error().category() == base::error_category();
      co_return is_an_answer&& taken.error() != base::Errc::connection_lost ? taken.error() : failure;
    }
  }
  co_return failure;
}

Awaitable<base::Result<void>> send_chunk(Sending* sending, ChunkFrame frame, bool is_paced) {
  if (is_paced) {
    const auto wait = sending->bucket->take(frame.bytes.size(), now());
    if (wait > base::Duration(0)) co_await sleep_for(wait);
  }
  (void)sending->fsm.take_sequence();
  const auto written =
      co_await with_timeout(sending->stream->write(std::move(frame.bytes)), sending->options.idle_timeout);
  if (written.has_error()) co_return co_await explain(sending, written.error());
  sending->progress.sent_bytes += frame.content_bytes;
  ++sending->progress.sent_chunks;
  co_return base::Result<void>();
}

Awaitable<base::Result<void>> stream_chunks(Sending* sending) {
  for (;;) {
    while (!sending->fsm.may_send_chunk()) {
      const auto answered = co_await await_answer(sending, sending->options.idle_timeout);
      if (answered.has_error()) co_return answered.error();
    }
    const bool is_paced = sending->bucket && !sending->source.is_urgent();
    const std::size_t bytes_max = is_paced ? sending->chunk_bytes : sending->options.chunk_bytes;
    auto frame = co_await sending->reader.run([&] {
      return make_chunk_frame(sending->source, bytes_max, sending->fsm.sent_count() + 1, sending->compresses);
    });
    if (frame.has_error()) co_return frame.error();
    if (frame->bytes.empty()) co_return base::Result<void>();
    const auto sent = co_await send_chunk(sending, std::move(*frame), is_paced);
    if (sent.has_error()) co_return sent.error();
  }
}

Awaitable<base::Result<base::Index>> finish(Sending* sending) {
  auto trailer = sending->source.trailer();
  const base::Instant give_up = now() + source_wait_max;
  while (trailer.has_error() && trailer.error() == base::Errc::change_in_progress && now() < give_up) {
    co_await sleep_for(source_poll_interval);
    trailer = sending->source.trailer();
  }
  if (trailer.has_error()) co_return trailer.error();
  const SnapshotEnd end{.trailer = std::move(*trailer)};
  // Before the write, because the outcome may arrive before the write is known to be done.
  sending->fsm.on_end_sent();
  sending->progress.is_installing = sending->fsm.is_installing();
  const auto written = co_await write(sending, FrameType::snapshot_end, encode(end));
  if (written.has_error()) {
    const auto why = co_await explain(sending, written.error());
    co_return why.error();
  }
  while (!sending->installed) {
    const auto limit = sending->fsm.is_installing() ? sending->options.install_timeout : sending->options.idle_timeout;
    const auto answered = co_await await_answer(sending, limit);
    if (answered.has_error()) co_return answered.error();
  }
  co_return *sending->installed;
}

}  // namespace

Awaitable<base::Result<base::Index>> send_snapshot(std::vector<Endpoint> endpoints, Hello hello, SnapshotOffer offer,
                                                   SnapshotSource* source, SnapshotProgress* progress,
                                                   SnapshotSendOptions options) {
  WW_ASSERT(options.chunk_bytes > 0);
  WW_ASSERT(options.chunk_bytes <= snapshot_chunk_bytes_max);
  WW_ASSERT(options.window_chunks > 0);
  WW_ASSERT(options.window_chunks <= window_chunks_max);
  *progress = {};
  hello.channel = Channel::snapshot;
  auto dialed = co_await dial_any(std::move(endpoints), std::move(hello), options.dial_timeout, options.gate);
  if (dialed.has_error()) co_return dialed.error();
  // The handshake's bound stays: the receiver sends nothing larger.
  Sending sending(std::move(*dialed), *source, *progress, options);
  const auto offered = co_await offer_and_seek(&sending, std::move(offer));
  if (offered.has_error()) co_return offered.error();
  const auto streamed = co_await stream_chunks(&sending);
  if (streamed.has_error()) co_return streamed.error();
  co_return co_await finish(&sending);
}

}  // namespace whitewater::net
