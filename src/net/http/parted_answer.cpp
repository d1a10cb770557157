#include "net/http/parted_answer.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/bind_cancellation_slot.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>
#include <charconv>
#include <utility>

#include "base/assert.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

// A part up to here is copied behind its head, so that both leave in one buffer.
constexpr std::size_t joined_part_bytes_max = 16UL << 10;
// The coroutines and buffers of an answer in parts.
constexpr std::size_t parted_answer_bytes = 6UL << 10;
// Unread bytes up to here are the connection's own buffer, which an idle connection has too.
constexpr std::size_t free_unread_bytes = 4UL << 10;
constexpr base::Duration look_interval = base::milliseconds(100);
constexpr std::string_view line_end = "\r\n";
constexpr std::string_view last_chunk = "0\r\n\r\n";

void append_chunk_head(std::size_t size_bytes, std::string& out) {
  std::array<char, 16> digits;
  const auto end = std::to_chars(digits.data(), digits.data() + digits.size(), size_bytes, 16).ptr;
  out.append(digits.data(), end).append(line_end);
}

}  // namespace

PartedAnswer::PartedAnswer(PartedAnswerPlace place, HttpResponse response, PartedAnswerOptions options)
    : place_(place),
      response_(std::move(response)),
      options_(options),
      date_(options.head.date),
      tasks_(place.stream.get_executor()),
      unread_memory_(place.requests) {
  options_.head.date = date_;
  options_.head.framing = options_.head.version == 10 ? BodyFraming::until_close : BodyFraming::chunked;
}

Awaitable<bool> PartedAnswer::run() {
  if (options_.has_body) {
    tasks_.spawn(watch_client());
    tasks_.spawn(write_body());
    co_await tasks_.join();
  }
  if (chunk_left_bytes_ > 0) lose_client();
  if (is_lost_) co_return false;
  next_chunk_bytes_ = 0;
  co_return co_await send(std::move(last_part_), true);
}

void PartedAnswer::stop() {
  is_stopped_ = true;
  // The part that is under way is sent to its end: without it the client could not tell where the body ends.
  if (is_writing_) place_.deadline.arm(std::min(options_.end_timeout, options_.write_timeout));
  if (response_.is_endless) finish();
}

void PartedAnswer::finish() {
  is_over_ = true;
  tasks_.cancel();
}

void PartedAnswer::end(std::string last_part) {
  if (is_over_) return;
  is_over_ = true;
  last_part_ = std::move(last_part);
  // A task of the body calls this. If its group's owner were cancelled now, it might not have begun to join the group.
  tasks_.spawn(cancel_next_turn());
}

Awaitable<void> PartedAnswer::cancel_next_turn() {
  co_await asio::post(use_awaitable);
  tasks_.cancel();
}

void PartedAnswer::lose_client() {
  is_lost_ = true;
  abort_connection(place_.stream.socket());
  tasks_.cancel();
}

// Whoever ends one of the two tasks without having ended the body, as a session's owner does that cancels it, ends the
// connection: the client must not take the body for complete, and a write waits for the connection alone (see send()).
struct PartedAnswer::EndGuard {
  PartedAnswer& answer;
  ~EndGuard() {
    if (!answer.is_over_) answer.lose_client();
  }
};

Awaitable<void> PartedAnswer::write_body() {
  const EndGuard guard{*this};
  co_await response_.parts->write_to(this);
  finish();
}

Awaitable<void> PartedAnswer::watch_client() {
  const EndGuard guard{*this};
  while (true) {
    if (!has_room_for_requests()) {
      if (has_left(place_.stream.socket().native_handle())) co_return;
      co_await sleep_for(look_interval);
      continue;
    }
    const auto room = place_.unread.prepare();
    const auto [error, size] =
        co_await place_.stream.async_read_some(asio::buffer(room.data(), room.size()), as_result);
    place_.unread.commit(size);
    place_.received_bytes += size;
    place_.stream.count(&Traffic::received_bytes, size);
    if (error) co_return count_if_unresponsive(error);
  }
}

bool PartedAnswer::has_room_for_requests() {
  const std::size_t unread_bytes = place_.unread.view().size();
  return !place_.unread.is_full() && unread_memory_.try_hold(unread_bytes > free_unread_bytes ? unread_bytes : 0);
}

Awaitable<void> PartedAnswer::write(std::string part) {
  if (!co_await send(std::move(part), false)) throw_cancelled();
}

Awaitable<bool> PartedAnswer::send(std::string part, bool is_last) {
  WW_ASSERT_MSG(!is_writing_, "one part is written at a time");
  MemoryShare::Part memory(place_.answers);
  memory.hold(part.capacity());
  out_.clear();
  if (!std::exchange(is_head_sent_, true)) append_head(response_, options_.head, out_);
  const bool is_chunked = options_.head.framing == BodyFraming::chunked && options_.has_body;
  std::string_view tail;
  if (is_chunked && !part.empty()) {
    if (chunk_left_bytes_ == 0) {
      chunk_left_bytes_ = next_chunk_bytes_ > 0 ? std::exchange(next_chunk_bytes_, 0) : part.size();
      append_chunk_head(chunk_left_bytes_, out_);
    }
    WW_ASSERT_MSG(part.size() <= chunk_left_bytes_, "the parts of a chunk have its size");
    chunk_left_bytes_ -= part.size();
    if (chunk_left_bytes_ == 0) tail = line_end;
  }
  if (part.size() <= joined_part_bytes_max) {
    out_.append(std::exchange(part, {})).append(std::exchange(tail, {}));
  }
  const std::string_view end = is_chunked && is_last ? last_chunk : std::string_view();
  const std::array<asio::const_buffer, 4> buffers = {asio::buffer(out_), asio::buffer(part), asio::buffer(tail),
                                                     asio::buffer(end)};
  if (asio::buffer_size(buffers) == 0) co_return true;
  place_.deadline.arm(is_stopped_ ? std::min(options_.end_timeout, options_.write_timeout) : options_.write_timeout,
                      &place_.answers);
  is_writing_ = true;
  write_began_ = now();
  // The body's coroutine may be cancelled while the answer goes on, and a chunk that is cut would make the client take
  // what follows for the rest of it. So the deadline and the connection's end alone end its writes.
  const auto uncancelled = asio::bind_cancellation_slot(asio::cancellation_slot(), as_result);
  const auto [error, size] = co_await (is_last ? asio::async_write(place_.stream, buffers, as_result)
                                               : asio::async_write(place_.stream, buffers, uncancelled));
  is_writing_ = false;
  place_.deadline.disarm();
  place_.sent_bytes += size;
  place_.stream.count(&Traffic::sent_bytes, size);
  place_.buffers.trim(out_);
  place_.buffers.count(parted_answer_bytes + place_.unread.capacity() + out_.capacity());
  if (!error && !place_.deadline.has_expired()) co_return true;
  count_if_unresponsive(error);
  lose_client();
  co_return false;
}

}  // namespace whitewater::net
