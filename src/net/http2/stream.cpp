#include "net/http2/stream.hpp"

#include <algorithm>
#include "base/assert.hpp"
#include "net/http2/connection.hpp"

namespace whitewater::net {

Http2Stream::Http2Stream(Http2Connection& connection, std::int32_t id)
    : connection_(connection),
      id_(id),
      memory_(connection.buffers_.part(), ClientShare::Use::call),
      body_memory_(connection.server_.bodies_),
      has_more_(connection.stream_.get_executor()),
      out_memory_(connection.server_.answers_),
      has_room_(connection.stream_.get_executor()) {}

const std::shared_ptr<const Origin>& Http2Stream::origin() const { return connection_.stream_.origin(); }

void Http2Stream::consume(std::size_t size_bytes) {
  WW_ASSERT(size_bytes <= unread().size());
  body_begin_ += size_bytes;
  // Compact the buffer once at least half of it is consumed. Waiting until it is empty would not work for a client that
  // keeps sending.
  if (body_begin_ >= unread().size()) {
    std::string(unread()).swap(body_);
    body_begin_ = 0;
  }
  connection_.unread_bytes_ -= size_bytes;
  body_memory_.hold(body_.size());
  if (is_closed_) return;
  nghttp2_session_consume_stream(connection_.session_.get(), id_, size_bytes);
  if (nghttp2_session_want_write(connection_.session_.get()) != 0) connection_.wake_writer();
}

Awaitable<bool> Http2Stream::read_more() {
  const std::size_t before = unread().size();
  while (unread().size() == before) {
    if (is_request_complete_) co_return false;
    co_await has_more_.wait();
  }
  co_return true;
}

void Http2Stream::expect(std::size_t size_bytes) {
  constexpr std::size_t window_bytes_max = 1UL << 20;
  is_expecting_ = size_bytes > 0;
  const std::size_t window_bytes = std::min(size_bytes, window_bytes_max);
  if (is_closed_ || window_bytes <= connection_.server_.options_.stream_window_bytes) return;
  nghttp2_session_set_local_window_size(connection_.session_.get(), NGHTTP2_FLAG_NONE, id_,
                                        static_cast<std::int32_t>(window_bytes));
  connection_.wake_writer();
}

void Http2Stream::begin_work(std::size_t request_bytes) {
  WW_ASSERT(work_bytes_ == 0);
  work_bytes_ = own_bytes + request_bytes;
  connection_.work_bytes_ += work_bytes_;
}

void Http2Stream::end_work() { connection_.work_bytes_ -= std::exchange(work_bytes_, 0); }

bool Http2Stream::has_busy_siblings() const {
  return connection_.work_bytes_ + connection_.unread_bytes_ - unread().size() > modest_work_bytes;
}

void Http2Stream::respond(std::span<const Http2Field> head) {
  WW_ASSERT(!has_responded_);
  end_work();
  has_responded_ = true;
  if (is_closed_) return;
  connection_.submit_head(*this, head, true);
  connection_.wake_writer();
}

void Http2Stream::write(std::string bytes) {
  WW_ASSERT(has_responded_ && !has_ended_);
  WW_ASSERT(source_ == nullptr);
  if (is_closed_ || is_reset_) return;
  on_output();
  connection_.unsent_bytes_ += bytes.size() - out_begin_;
  if (out_.empty()) {
    out_ = std::move(bytes);
  } else {
    out_.erase(0, std::exchange(out_begin_, 0));
    out_.append(bytes);
  }
  out_memory_.hold(out_.size());
}

Awaitable<void> Http2Stream::write_from(ByteSource* source) {
  WW_ASSERT(has_responded_ && !has_ended_);
  WW_ASSERT(source_ == nullptr);
  if (is_closed_ || is_reset_ || !source->has_more()) co_return;
  on_output();
  source_ = source;
  struct Lent {
    Http2Stream& stream;
    ~Lent() {
      if (stream.source_ != nullptr) stream.connection_.reset(stream, NGHTTP2_INTERNAL_ERROR);
    }
  } const lent{*this};
  while (source_ != nullptr) co_await has_room_.wait();
}

// Returns how long this stream's pending output has made no progress. If the stream's flow-control window is open,
// progress on any stream of the connection counts, because this stream is then only waiting for its turn.
base::Duration Http2Stream::stalled_for() const {
  if (!has_output()) return base::Duration(0);
  const bool has_window = nghttp2_session_get_stream_remote_window_size(connection_.session_.get(), id_) > 0;
  return now() - (has_window ? std::max(progress_at_, connection_.progress_at_) : progress_at_);
}

MemoryShare& Http2Stream::answers() { return connection_.server_.answers_; }

// Resets the stream with INTERNAL_ERROR. gRPC clients report that as the status Internal, after which etcd clients
// resume their watches.
void Http2Stream::abort() {
  connection_.reset(*this, NGHTTP2_INTERNAL_ERROR);
  cancel_handler();
}

// Refuses the request so that the client retries it on another connection. GOAWAY is sent before the stream reset,
// because the client would otherwise retry on this connection.
void Http2Stream::send_elsewhere() {
  WW_ASSERT(!has_responded_);
  connection_.begin_drain();
  connection_.reset(*this, NGHTTP2_REFUSED_STREAM);
  has_responded_ = has_ended_ = true;
  is_sent_elsewhere_ = true;
}

void Http2Stream::set_endless() {
  is_endless_ = true;
  if (!memory_.change_use(ClientShare::Use::stream)) refuse();
}

void Http2Stream::refuse() {
  if (std::exchange(is_refused_, true)) return;
  ++connection_.refused_streams_;
  connection_.stream_.count(&Traffic::refusals);
}

void Http2Stream::free_output() {
  connection_.unsent_bytes_ -= out_.size();
  std::string().swap(out_);
  out_begin_ = 0;
  out_memory_.hold(0);
  source_ = nullptr;
}

// Starts the stall timer and wakes the connection's writer. It must be called before new output is added to the stream.
void Http2Stream::on_output() {
  if (!has_output()) progress_at_ = now();
  connection_.look_for_stalls_soon();
  if (std::exchange(is_deferred_, false)) nghttp2_session_resume_data(connection_.session_.get(), id_);
  connection_.wake_writer();
}

Awaitable<void> Http2Stream::wait_for_room(std::size_t bytes_max) {
  while (!has_room(bytes_max)) co_await has_room_.wait();
}

void Http2Stream::end(std::span<const Http2Field> trailers) {
  WW_ASSERT(!has_ended_);
  has_ended_ = true;
  if (is_closed_) return;
  if (!std::exchange(has_responded_, true)) {
    connection_.submit_head(*this, trailers, false);
  } else {
    trailers_.reserve(trailers.size());
    for (const Http2Field& field : trailers) trailers_.emplace_back(field.name, field.value);
    if (std::exchange(is_deferred_, false)) nghttp2_session_resume_data(connection_.session_.get(), id_);
  }
  connection_.wake_writer();
}

void Http2Stream::cancel_handler() {
  // To cancel `task_`, pass it to an empty coroutine that destroys it in a later event loop iteration. Destroying the
  // task now would free this stream while the caller is still using it.
  if (task_) return continue_task({});
  if (handler_ != nullptr) handler_->emit(asio::cancellation_type::terminal);
}

// end_task() and continue_task() do nothing if the stream's task was already cancelled.
void Http2Stream::end_task() {
  if (!task_) return;
  task_.reset();
  connection_.on_handled(*this);
}

void Http2Stream::continue_task(Awaitable<void> rest) {
  // If the connection is closing, spawn nothing: the task is destroyed together with the connection.
  if (!task_ || connection_.tasks_.is_cancelled()) return;
  handler_ = connection_.tasks_.spawn(connection_.serve_rest(this, std::move(task_), std::move(rest)));
}

void Http2Stream::cancel_handler_soon() { connection_.tasks_.spawn(connection_.cancel_next_turn(id_)); }

void Http2Stream::set_urgency(Http2Urgency urgency) {
  if (is_closed_) return;
  // Mark the stream as incremental, so that streams with the same urgency are served round-robin.
  const nghttp2_extpri priority{.urgency = static_cast<std::uint32_t>(urgency), .inc = 1};
  nghttp2_session_change_extpri_stream_priority(connection_.session_.get(), id_, &priority, 1);
}

}  // namespace whitewater::net
