#include "gateway/grpc/call.hpp"

#include <fmt/format.h>

#include <array>
#include <boost/asio/post.hpp>
#include <boost/endian/conversion.hpp>

#include "api/request.hpp"
#include "base/assert.hpp"
#include "gateway/grpc/gzip.hpp"
#include "net/client_patience.hpp"
#include "net/refusals.hpp"

namespace whitewater::gateway {
namespace {

using api::GrpcCode;

constexpr std::size_t status_text_bytes_max = 4096;
constexpr std::size_t inflated_bytes_min = 4UL << 10;
constexpr std::size_t inflate_step_bytes = 64UL << 10;  // in one turn of the reactor
// Longer than stalled clients may hold memory.
constexpr base::Duration reservation_timeout = base::seconds(5);
constexpr base::Duration reservation_pause = base::milliseconds(10);
constexpr std::size_t kept_message_bytes_max = 1UL << 10;
constexpr std::array<net::Http2Field, 2> head{{{":status", "200"}, {"content-type", "application/grpc"}}};

void set_size(std::string& message, std::size_t size_bytes) {
  boost::endian::store_big_u32(reinterpret_cast<unsigned char*>(message.data()) + 1,
                               static_cast<std::uint32_t>(size_bytes));
}

std::size_t size_in(std::string_view prefix) {
  return boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(prefix.data()) + 1);
}

bool is_plain(char c) { return c >= 0x20 && c <= 0x7e && c != '%'; }

}  // namespace

std::string encode_grpc_text(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    if (is_plain(c)) {
      out += c;
    } else {
      out += fmt::format("%{:02X}", static_cast<unsigned char>(c));
    }
  }
  return out;
}

GrpcCall::GrpcCall(net::Http2Stream& stream, net::Watchdog& watchdog, net::MemoryShare& bodies,
                   std::size_t message_bytes_max, std::optional<base::Instant> deadline)
    : stream_(stream), watchdog_(watchdog), bodies_(bodies), memory_(bodies), message_bytes_max_(message_bytes_max) {
  if (!deadline) return;
  deadline_.emplace(watchdog, [this] { stream_.cancel_handler(); });
  deadline_->arm(*deadline - net::now());
}

GrpcCall::~GrpcCall() {
  if (stream_.has_ended()) return;
  if (deadline_ && deadline_->has_expired()) {
    end(api::to_status(api::Error::deadline_exceeded));
  } else if (stream_.is_server_stopping()) {
    end(api::to_status(api::Error::stopped));
  }
}

void GrpcCall::forget_last() {
  stream_.consume(std::exchange(last_bytes_, 0));
  std::string().swap(long_message_);
  memory_.hold(0);
}

std::size_t GrpcCall::begin_work(bool is_answered_soon) {
  const std::size_t size_bytes = last_bytes_ + long_message_.size();
  if (size_bytes > kept_message_bytes_max) {
    forget_last();
    memory_.hold(size_bytes);
  }
  if (is_answered_soon) stream_.begin_work(size_bytes);
  return size_bytes;
}

// A connection that holds much leaves the last quarter to the others.
bool GrpcCall::try_to_reserve(std::size_t size_bytes) {
  const bool must_yield = size_bytes > net::MemoryShare::small_bytes_max && stream_.has_busy_siblings() &&
                          bodies_.held_bytes() + size_bytes > bodies_.bytes_max() / 4 * 3;
  return !must_yield && memory_.try_hold(size_bytes);
}

// Meanwhile the stream's window holds the client back.
net::Awaitable<bool> GrpcCall::reserve(std::size_t size_bytes) {
  const base::Instant give_up = net::now() + reservation_timeout;
  while (size_bytes <= bodies_.bytes_max() && net::now() < give_up) {
    co_await net::sleep_for(reservation_pause);
    if (try_to_reserve(size_bytes)) co_return true;
  }
  if (stream_.origin()) ++stream_.origin()->traffic.refusals;
  co_return false;
}

std::optional<GrpcCall::Message> GrpcCall::take_arrived() {
  if (stream_.unread().size() < prefix_bytes) return std::nullopt;
  const std::string_view prefix = stream_.unread();
  const std::size_t size_bytes = size_in(prefix);
  is_compressed_ = prefix.front() != 0;
  if (is_compressed_) {
    const std::string_view coding = stream_.headers().get("grpc-encoding");
    if (prefix.front() != 1 || coding != "gzip") {
      return api::Status{GrpcCode::unimplemented,
                         fmt::format("grpc: Decompressor is not installed for grpc-encoding \"{}\"", coding)};
    }
  }
  if (size_bytes > message_bytes_max_) return api::refuse_too_large(size_bytes, message_bytes_max_);
  if (stream_.unread().size() < prefix_bytes + size_bytes) return std::nullopt;
  last_bytes_ = prefix_bytes + size_bytes;
  return stream_.unread().substr(prefix_bytes, size_bytes);
}

bool GrpcCall::has_arrived(const net::Http2Stream& stream) {
  const std::string_view bytes = stream.unread();
  return bytes.size() >= prefix_bytes && bytes.front() == 0 && bytes.size() - prefix_bytes >= size_in(bytes);
}

std::optional<GrpcCall::Message> GrpcCall::read_arrived() {
  forget_last();
  const bool is_compressed = !stream_.unread().empty() && stream_.unread().front() != 0;
  return is_compressed ? std::nullopt : take_arrived();
}

net::Awaitable<GrpcCall::Message> GrpcCall::read() {
  if (auto message = read_arrived()) co_return std::move(*message);
  Message message = co_await read_as_sent();
  if (!message || !*message || !is_compressed_) co_return message;
  // The stream's buffer may move while the message is inflated.
  std::string compressed = long_message_.empty() ? std::string(**message) : std::move(long_message_);
  forget_last();
  co_return co_await inflate(std::move(compressed));
}

net::Awaitable<GrpcCall::Message> GrpcCall::inflate(std::string compressed) {
  const std::size_t beside_bytes = compressed.size() + GzipReader::state_bytes;
  if (!memory_.try_hold(beside_bytes)) co_return api::to_status(api::Error::too_many_requests);
  GzipReader reader(compressed);
  std::size_t room_bytes = 0;
  for (auto step = GzipReader::Step::more; step != GzipReader::Step::end;) {
    if (long_message_.size() == room_bytes) {
      // One byte beyond the limit shows that the message is too large.
      room_bytes = std::min(std::max(2 * room_bytes, inflated_bytes_min), message_bytes_max_ + 1);
      if (!memory_.try_hold(beside_bytes + room_bytes)) co_return api::to_status(api::Error::too_many_requests);
      long_message_.reserve(room_bytes);
    }
    if (long_message_.size() >= inflate_step_bytes) co_await boost::asio::post(net::use_awaitable);
    step = reader.inflate_into(long_message_, std::min(room_bytes, long_message_.size() + inflate_step_bytes));
    if (step == GzipReader::Step::malformed) {
      co_return api::Status{GrpcCode::internal, "grpc: failed to decompress the received message"};
    }
    if (long_message_.size() > message_bytes_max_) {
      co_return api::Status{
          GrpcCode::resource_exhausted,
          fmt::format("grpc: received message after decompression larger than max {}", message_bytes_max_)};
    }
  }
  memory_.hold(room_bytes);
  co_return long_message_;
}

net::Awaitable<GrpcCall::Message> GrpcCall::read_as_sent() {
  while (true) {
    if (auto message = take_arrived()) co_return std::move(*message);
    if (stream_.unread().size() >= prefix_bytes) break;
    if (co_await stream_.read_more()) continue;
    if (stream_.unread().empty()) co_return std::optional<std::string_view>();
    co_return api::Status{GrpcCode::internal, "the request ends within a message"};
  }
  // The rest is collected apart from the stream, whose window may be smaller than the message.
  const std::size_t size_bytes = size_in(stream_.unread());
  if (!try_to_reserve(size_bytes) && !co_await reserve(size_bytes))
    co_return api::to_status(api::Error::too_many_requests);
  stream_.consume(prefix_bytes);
  stream_.expect(size_bytes);
  long_message_.reserve(size_bytes);
  net::Deadline stalled(watchdog_, [this] {
    ++net::count_of(net::RefusalKind::request_stalled);
    stream_.abort();
  });
  while (true) {
    const std::string_view part = stream_.unread().substr(0, size_bytes - long_message_.size());
    long_message_.append(part);
    stream_.consume(part.size());
    if (long_message_.size() == size_bytes) {
      stream_.expect(0);
      co_return long_message_;
    }
    stalled.arm(net::client_patience, &bodies_);
    if (!co_await stream_.read_more()) {
      co_return api::Status{GrpcCode::internal, "the request ends within a message"};
    }
  }
}

void GrpcCall::begin_long_message(std::size_t size_bytes) {
  std::string prefix = begin_message();
  set_size(prefix, size_bytes);
  accept();
  stream_.write(std::move(prefix));
}

net::Awaitable<void> GrpcCall::write_part(std::string part) {
  stream_.write(std::move(part));
  co_await stream_.wait_for_room(0);
}

void GrpcCall::accept() {
  if (!stream_.has_responded()) stream_.respond(head);
}

void GrpcCall::write(std::string message) {
  set_size(message, message.size() - prefix_bytes);
  accept();
  stream_.write(std::move(message));
}

void GrpcCall::end(const api::Status& status) {
  WW_ASSERT(!stream_.has_ended());
  if (status.code == GrpcCode::ok) {
    static constexpr std::array<net::Http2Field, 1> ok{{{"grpc-status", "0"}}};
    accept();
    return stream_.end(ok);
  }
  const std::string code = std::to_string(static_cast<int>(status.code));
  // A message may quote its client, and a head has a limit.
  const std::string text = encode_grpc_text(std::string_view(status.message).substr(0, status_text_bytes_max));
  const std::array<net::Http2Field, 4> fields{{head[0], head[1], {"grpc-status", code}, {"grpc-message", text}}};
  // Without a message before it the head is the only part of the answer.
  stream_.end(std::span(fields).subspan(stream_.has_responded() ? head.size() : 0));
}

}  // namespace whitewater::gateway
