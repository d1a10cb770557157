#include "net/http2/connection.hpp"

#include <algorithm>
#include <array>
#include <boost/asio/post.hpp>
#include <boost/asio/write.hpp>

#include "base/assert.hpp"
#include "net/refusals.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t read_bytes_min = 4UL << 10;
constexpr std::size_t read_bytes_max = 64UL << 10;
constexpr std::size_t write_bytes_max = 256UL << 10;
constexpr std::size_t write_bytes_min = 4UL << 10;  // while memory is short
// Handlers that one connection starts or cancels without a break. Input is parsed in steps to keep to that.
constexpr std::size_t handlers_per_turn = 64;
constexpr std::size_t parse_step_bytes = 2UL << 10;
// A client that does not take its refusals is not read.
constexpr std::size_t refused_streams_max = 128;
constexpr base::Duration refused_pause = base::milliseconds(5);
// Nor is one whose requests fill the memory: TCP holds its flood back. It is still read now and then, for its other frames.
constexpr base::Duration overfed_pause = base::milliseconds(1);
constexpr int overfed_pauses_max = 100;
constexpr base::Duration stall_look_interval = base::milliseconds(200);
constexpr base::Duration waiting_look_interval = base::milliseconds(50);
constexpr std::uint64_t resets_burst = 10'000;
constexpr std::uint64_t resets_per_second = 1'000;
constexpr std::int32_t frame_bytes_max = 16 << 10;  // the default of the protocol, which the settings keep
// Go's gRPC sizes its window by a ping that follows the first data after the last ping's answer. At an ordinary rate that
// is a ping for each message. So the answer waits until half a default window is sent: less tells the client nothing.
constexpr std::array<std::uint8_t, 8> window_ping = {2, 4, 16, 16, 9, 14, 7, 7};
constexpr std::size_t window_sample_bytes = 32UL << 10;
constexpr base::Duration window_ping_delay_max = base::milliseconds(200);

std::string_view view(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

std::uint8_t* to_bytes(std::string_view text) {
  // nghttp2 takes names and values as mutable bytes, and does not change them.
  return const_cast<std::uint8_t*>(reinterpret_cast<const std::uint8_t*>(text.data()));
}

// Ends the connection in order. Its client knows that no request after `last_stream` has begun.
void submit_goaway(nghttp2_session* session, std::int32_t last_stream, std::string_view reason) {
  nghttp2_submit_goaway(session, NGHTTP2_FLAG_NONE, last_stream, NGHTTP2_NO_ERROR, to_bytes(reason), reason.size());
}

nghttp2_nv to_nv(const Http2Field& field) {
  return {to_bytes(field.name), to_bytes(field.value), field.name.size(), field.value.size(), NGHTTP2_NV_FLAG_NONE};
}

// The fields of an answer as nghttp2 takes them, without an allocation.
class FieldList {
 public:
  template <class Fields>
  explicit FieldList(const Fields& fields) {
    WW_ASSERT(fields.size() <= fields_max);
    for (const auto& [name, value] : fields) fields_[size_++] = to_nv({name, value});
  }
  [[nodiscard]] const nghttp2_nv* data() const { return fields_.data(); }
  [[nodiscard]] std::size_t size() const { return size_; }

 private:
  static constexpr std::size_t fields_max = 16;
  std::array<nghttp2_nv, fields_max> fields_;
  std::size_t size_ = 0;
};

bool is_for_one_connection(std::string_view name) {
  return name == "connection" || name == "keep-alive" || name == "proxy-connection" || name == "transfer-encoding" ||
         name == "upgrade";
}

// By the frames that leave, because nghttp2 refuses much by itself. A handler that gives up says INTERNAL_ERROR.
void count_refusal_in(const nghttp2_frame& frame, bool is_stopping) {
  if (frame.hd.type == NGHTTP2_GOAWAY && frame.goaway.error_code != NGHTTP2_NO_ERROR) {
    ++count_of(RefusalKind::connection_protocol);
  }
  if (frame.hd.type != NGHTTP2_RST_STREAM) return;
  const std::uint32_t error = frame.rst_stream.error_code;
  if (error == NGHTTP2_NO_ERROR || error == NGHTTP2_INTERNAL_ERROR) return;
  if (error == NGHTTP2_REFUSED_STREAM && is_stopping) return ++count_of(RefusalKind::request_stopping);
  const bool is_overload = error == NGHTTP2_ENHANCE_YOUR_CALM || error == NGHTTP2_REFUSED_STREAM;
  ++count_of(is_overload ? RefusalKind::request_overload : RefusalKind::request_malformed);
}

}  // namespace

struct Http2Connection::Callbacks {
  static Http2Connection& connection_of(void* user) { return *static_cast<Http2Connection*>(user); }
  static Http2Stream* stream_of(nghttp2_session* session, std::int32_t id) {
    return static_cast<Http2Stream*>(nghttp2_session_get_stream_user_data(session, id));
  }

  static int on_begin_headers(nghttp2_session* session, const nghttp2_frame* frame, void* user) {
    if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    Http2Connection& self = connection_of(user);
    const std::int32_t id = frame->hd.stream_id;
    const auto place = self.streams_.emplace(self.streams_.end(), self, id);
    place->place_ = place;
    nghttp2_session_set_stream_user_data(session, id, &*place);
    ++self.server_.counters_.open_streams;
    ++self.stream_changes_;
    return 0;
  }

  static int on_header(nghttp2_session* session, const nghttp2_frame* frame, const std::uint8_t* name_bytes,
                       std::size_t name_size, const std::uint8_t* value_bytes, std::size_t value_size, std::uint8_t,
                       void* user) {
    Http2Stream* stream = stream_of(session, frame->hd.stream_id);
    if (stream == nullptr || stream->is_started_) return 0;  // a trailing field of the request: nothing needs it
    const std::string_view name = view(name_bytes, name_size);
    const std::string_view value = view(value_bytes, value_size);
    stream->head_bytes_ += name_size + value_size + 32;  // as RFC 9113 §6.5.2 counts them
    const bool is_too_long = stream->head_bytes_ > connection_of(user).server_.options_.head_bytes_max;
    if (is_too_long || is_for_one_connection(name)) {
      ++count_of(RefusalKind::request_malformed);
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    }
    if (name == ":method") {
      stream->method_ = value;
    } else if (name == ":path") {
      stream->path_ = value;
    } else if (name == ":authority") {
      // The host is read only to judge whose page uses a certificate, so other requests save the copy.
      if (stream->origin() && stream->origin()->has_certificate) stream->headers_.add("host", value);
    } else if (!name.starts_with(':')) {
      stream->headers_.add(name, value);
    }
    return 0;
  }

  static int on_frame(nghttp2_session* session, const nghttp2_frame* frame, void* user) {
    if (frame->hd.type == NGHTTP2_SETTINGS && (frame->hd.flags & NGHTTP2_FLAG_ACK) != 0) connection_of(user).on_ack();
    if (frame->hd.type == NGHTTP2_PING)
      return connection_of(user).on_ping(frame->ping) ? 0 : NGHTTP2_ERR_CALLBACK_FAILURE;
    if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA) return 0;
    Http2Stream* stream = stream_of(session, frame->hd.stream_id);
    if (stream == nullptr) return 0;
    if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
      stream->is_request_complete_ = true;
      stream->has_more_.notify();
    }
    if (frame->hd.type == NGHTTP2_HEADERS && !stream->is_started_) connection_of(user).on_request_head(*stream);
    return 0;
  }

  static int on_body(nghttp2_session* session, std::uint8_t, std::int32_t id, const std::uint8_t* bytes,
                     std::size_t size, void* user) {
    // Bytes return to the connection's window on arrival, so that no fate of a stream can lose them, and a stream that
    // is not read stalls no other. The stream's own window and the share of the bodies bound the memory. nghttp2 itself
    // returns padding and the bytes of closed streams.
    nghttp2_session_consume_connection(session, size);
    Http2Stream* stream = stream_of(session, id);
    if (stream != nullptr && !stream->is_reset_) connection_of(user).on_body(*stream, view(bytes, size));
    return 0;
  }

  static int on_sent(nghttp2_session* session, const nghttp2_frame* frame, void* user) {
    const Http2Stream* reset = frame->hd.type == NGHTTP2_RST_STREAM ? stream_of(session, frame->hd.stream_id) : nullptr;
    if (reset == nullptr || !reset->is_sent_elsewhere_) count_refusal_in(*frame, connection_of(user).is_stopping_);
    if (frame->hd.type != NGHTTP2_HEADERS && frame->hd.type != NGHTTP2_DATA) return 0;
    if ((frame->hd.flags & NGHTTP2_FLAG_END_STREAM) == 0) return 0;
    // The client may stop sending: nobody reads the rest of its request.
    const Http2Stream* stream = stream_of(session, frame->hd.stream_id);
    if (stream != nullptr && !stream->is_request_complete_) {
      nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, frame->hd.stream_id, NGHTTP2_NO_ERROR);
    }
    return 0;
  }

  static int on_close(nghttp2_session* session, std::int32_t id, std::uint32_t error, void* user) {
    if (Http2Stream* stream = stream_of(session, id)) connection_of(user).on_closed(*stream, error);
    return 0;
  }

  static ssize_t read_body(nghttp2_session*, std::int32_t, std::uint8_t* to, std::size_t size, std::uint32_t* flags,
                           nghttp2_data_source* source, void* user) {
    return connection_of(user).next_body_bytes(*static_cast<Http2Stream*>(source->ptr), to, size, flags);
  }
};

Http2Connection::Http2Connection(Http2Server& server, Stream stream)
    : server_(server),
      stream_(std::move(stream)),
      deadline_(server.watchdog_, [this] { abort_connection(stream_.socket()); }),
      stall_look_(server.watchdog_, [this] { look_for_stalls(); }),
      hold_limit_(server.watchdog_, [this] { turn_away(); }),
      question_delay_(server.watchdog_, [this] { open_for_questions(); }),
      window_ping_(server.watchdog_, [this] { answer_window_ping(); }),
      silence_(server.watchdog_, [this] { on_silence(); }),
      buffers_(server.options_.clients, stream_),
      has_output_(stream_.get_executor()),
      tasks_(stream_.get_executor()) {
  set_client_options(stream_.socket());
  nghttp2_session_callbacks* callbacks = nullptr;
  nghttp2_option* options = nullptr;
  WW_ASSERT(nghttp2_session_callbacks_new(&callbacks) == 0 && nghttp2_option_new(&options) == 0);
  nghttp2_session_callbacks_set_on_begin_headers_callback(callbacks, Callbacks::on_begin_headers);
  nghttp2_session_callbacks_set_on_header_callback(callbacks, Callbacks::on_header);
  nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, Callbacks::on_frame);
  nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, Callbacks::on_body);
  nghttp2_session_callbacks_set_on_frame_send_callback(callbacks, Callbacks::on_sent);
  nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, Callbacks::on_close);
  nghttp2_option_set_no_auto_window_update(options, 1);
  nghttp2_option_set_no_auto_ping_ack(options, 1);
  nghttp2_option_set_no_closed_streams(options, 1);
  // A client that gives up many calls, each at its own deadline, is no flood.
  nghttp2_option_set_stream_reset_rate_limit(options, resets_burst, resets_per_second);
  // etcd's clients send authorities that no URL has, such as "#initially=[...]".
  nghttp2_option_set_no_http_messaging(options, 1);
  nghttp2_session* session = nullptr;
  nghttp2_mem allocator = frames_.allocator();
  WW_ASSERT(nghttp2_session_server_new3(&session, callbacks, this, options, &allocator) == 0);
  session_.reset(session);
  nghttp2_option_del(options);
  nghttp2_session_callbacks_del(callbacks);
  ++server_.counters_.connections;
  ++server_.counters_.open_connections;
}

Http2Connection::~Http2Connection() {
  for (Http2Stream& stream : streams_) stream.task_.reset();
  server_.counters_.open_streams -= streams_.size();
  --server_.counters_.open_connections;
  if (deadline_.has_expired()) {
    ++server_.counters_.timeouts;
    ++count_of(RefusalKind::connection_unresponsive);
  }
  if (is_held_) ++count_of(RefusalKind::connection_not_caught_up);
  server_.connection_ended_.notify();
}

Awaitable<void> Http2Connection::run(std::string head) {
  submit_settings();
  if (server_.is_draining_) begin_drain();
  is_held_ = server_.hold_ != Hold::none;
  follow_hold();
  tasks_.spawn(write_loop());
  server_.counters_.received_bytes += head.size();
  stream_.count(&Traffic::received_bytes, head.size());
  in_ = std::move(head);
  tasks_.spawn(read_loop());
  co_await tasks_.join();
  if (is_over_) co_await close_politely(&stream_, refusal_discard_bytes_max, server_.options_.end_timeout);
}

void Http2Connection::submit_settings() {
  const Http2ServerOptions& options = server_.options_;
  const std::array<nghttp2_settings_entry, 4> settings = {{
      {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, options.streams_max},
      {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, options.stream_window_bytes},
      {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE, options.head_bytes_max},
      {NGHTTP2_SETTINGS_NO_RFC7540_PRIORITIES, 1},
  }};
  nghttp2_submit_settings(session_.get(), NGHTTP2_FLAG_NONE, settings.data(), settings.size());
  nghttp2_session_set_local_window_size(session_.get(), NGHTTP2_FLAG_NONE, 0, options.connection_window_bytes);
}

bool Http2Connection::stays_held() {
  if (starting_.empty()) return true;
  is_held_ =
      std::ranges::none_of(starting_, [this](const Http2Stream* one) { return server_.handler_.ends_hold(*one); });
  if (!is_held_) hold_limit_.disarm();
  if (is_held_ && !hold_limit_.is_linked()) hold_limit_.arm(server_.options_.hold_timeout);
  return is_held_;
}

void Http2Connection::follow_hold() {
  question_delay_.disarm();
  if (server_.hold_ == Hold::all_but_questions && is_held_) question_delay_.arm(server_.options_.question_delay);
  if (server_.hold_ != Hold::none) return;
  takes_only_questions_ = false;
  end_hold();
}

// A client that has sent other requests without waiting for the SETTINGS stays held.
void Http2Connection::open_for_questions() {
  const auto is_question = [this](const Http2Stream* one) { return server_.handler_.is_question(*one); };
  if (!is_held_ || !std::ranges::all_of(starting_, is_question)) return;
  takes_only_questions_ = true;
  end_hold();
}

void Http2Connection::end_hold() {
  if (is_closing_ || !std::exchange(is_held_, false)) return;
  hold_limit_.disarm();
  start_handlers(false);
  wake_writer();
}

// Ends a connection that is held. By a GOAWAY that names no stream, the client knows that none of its requests has begun.
void Http2Connection::turn_away() {
  // SETTINGS would make a waiting channel send calls.
  if (starting_.empty()) return stop();
  ++count_of(RefusalKind::connection_not_caught_up);
  starting_.clear();
  is_stopping_ = true;
  submit_goaway(session_.get(), 0, "this member has not caught up");
  end_hold();
}

Awaitable<void> Http2Connection::read_loop() {
  std::size_t size = in_.size();
  std::string_view unparsed = in_;
  while (!is_closing_ && take(unparsed)) {
    while (refused_streams_ > refused_streams_max) co_await sleep_for(refused_pause);
    if (!unparsed.empty()) {
      co_await asio::post(use_awaitable);
      continue;
    }
    for (int pauses = 0; pauses < overfed_pauses_max && is_overfed(); ++pauses) co_await sleep_for(overfed_pause);
    // More at once for a client that sends much.
    if (size >= in_.size() && (size < read_bytes_min || buffers_.may_grow())) {
      in_.resize(std::clamp(2 * in_.size(), read_bytes_min, read_bytes_max));
    } else if (in_.size() > read_bytes_min && !buffers_.may_grow()) {
      std::string(read_bytes_min, '\0').swap(in_);
    }
    count_buffers();
    if (server_.options_.ping_interval > base::Duration(0)) silence_.arm(server_.options_.ping_interval);
    const auto [error, read] = co_await stream_.async_read_some(asio::buffer(in_), as_result);
    silence_.disarm();
    is_pinged_ = false;
    if (error) {
      count_if_unresponsive(error);
      break;
    }
    server_.counters_.received_bytes += read;
    stream_.count(&Traffic::received_bytes, read);
    size = read;
    unparsed = {in_.data(), size};
  }
  stop();
}

bool Http2Connection::is_overfed() const {
  if (work_bytes_ <= Http2Stream::modest_work_bytes) return false;
  const MemoryShare& bodies = server_.bodies_;
  const ClientShare* clients = server_.options_.clients;
  return work_bytes_ > bodies.bytes_max() / 2 || bodies.held_bytes() > bodies.bytes_max() / 4 * 3 ||
         (clients != nullptr && clients->is_crowded());
}

void Http2Connection::shrink() {
  if (buffers_.part().is_dismissed()) return abort_connection(stream_.socket());
  if (is_writer_awake_) return;
  frames_.release();
  count_buffers();
}

void Http2Connection::end_if_stalled(base::Instant since) {
  if (deadline_.is_linked() && deadline_.armed_at() <= since) deadline_.expire();
}

bool Http2Connection::end_if_idle(base::Instant since) {
  if (!streams_.empty() || is_stopping_ || is_closing_ || is_held_) return false;
  const bool has_outstayed = stream_.reserve_place() != nullptr ? stream_.reserve_place()->expires(used_at_, now())
                                                                : used_at_ <= since && buffers_.part().is_one_of_many();
  if (!has_outstayed) return false;
  end_streams();
  return true;
}

void Http2Connection::stop() {
  if (std::exchange(is_closing_, true)) return;
  if (streams_.size() <= handlers_per_turn) return tasks_.cancel();
  tasks_.spawn(cancel_handlers());
}

// A cancelled handler unwinds by exceptions, which is too slow for thousands in one turn.
Awaitable<void> Http2Connection::cancel_handlers() {
  for (std::size_t left = streams_.size(); left > 0 && !streams_.empty(); --left) {
    streams_.splice(streams_.end(), streams_, streams_.begin());
    streams_.back().cancel_handler();
    if (left % handlers_per_turn == 0) co_await asio::post(use_awaitable);
  }
  tasks_.cancel();
}

// A stream that has closed meanwhile was cancelled then.
Awaitable<void> Http2Connection::cancel_next_turn(std::int32_t id) {
  co_await asio::post(use_awaitable);
  if (Http2Stream* stream = Callbacks::stream_of(session_.get(), id)) stream->cancel_handler();
}

void Http2Connection::look_for_stalls_soon() {
  if (!stall_look_.is_linked()) stall_look_.arm(stall_look_interval);
}

void Http2Connection::look_for_stalls() {
  const bool is_tight = server_.answers_.is_tight();
  std::size_t aborted = 0;
  for (Http2Stream& stream : streams_) {
    // A watcher that holds next to nothing here may stand still for as long as it likes.
    if (!stream.has_output() || (stream.is_endless_ && stream.out_.size() <= write_bytes_min)) continue;
    look_for_stalls_soon();
    if (stream.is_endless_ && !is_tight) continue;
    if (stream.stalled_for() < (is_tight ? stall_limit : server_.options_.write_timeout)) continue;
    if (is_tight && server_.options_.clients != nullptr)
      server_.options_.clients->on_evicted(stream_.origin().get(), now());
    ++count_of(RefusalKind::request_stalled);
    // A stream whose handler has ended is cheap to end.
    if (stream.is_running_) ++aborted;
    stream.abort();
    if (aborted == handlers_per_turn) return;
  }
}

bool Http2Connection::take(std::string_view& bytes) {
  ssize_t taken = 0;
  for (stream_changes_ = 0; !bytes.empty() && taken >= 0 && stream_changes_ < handlers_per_turn;) {
    const std::size_t size = std::min(bytes.size(), parse_step_bytes);
    taken = nghttp2_session_mem_recv(session_.get(), to_bytes(bytes), size);
    bytes.remove_prefix(size);
  }
  start_handlers(!bytes.empty());
  if (nghttp2_session_want_write(session_.get()) != 0) wake_writer();
  // A broken rule is answered with GOAWAY, which the writer sends before it ends the connection.
  if (taken < 0) ++count_of(RefusalKind::connection_protocol);
  return taken >= 0;
}

// A client sends the heads of its requests before their bodies, and a handler that has to wait for its body costs more.
void Http2Connection::start_handlers(bool has_more_input) {
  if (is_held_ && stays_held()) return;
  std::size_t waiting = 0;
  for (Http2Stream* stream : starting_) {
    if (has_more_input && !stream->is_request_complete_ && !stream->is_refused_ && waiting < 2 * handlers_per_turn) {
      starting_[waiting++] = stream;
    } else {
      start_handler(*stream);
    }
  }
  starting_.resize(waiting);
}

// A short handler has ended when this returns.
void Http2Connection::start_handler(Http2Stream& stream) {
  ++server_.counters_.requests;
  stream.is_running_ = true;
  stream.task_ = server_.handler_.make_task(stream);
  if (stream.task_) return stream.task_->begin();
  asio::cancellation_signal* handler = tasks_.spawn(serve(&stream));
  if (handler == nullptr) stream.is_running_ = false;
  if (stream.is_running_) stream.handler_ = handler;
}

struct Http2Connection::HandlerEnd {
  Http2Connection& connection;
  Http2Stream& stream;
  ~HandlerEnd() { connection.on_handled(stream); }
};

Awaitable<void> Http2Connection::serve(Http2Stream* stream) {
  const HandlerEnd end{*this, *stream};
  co_await server_.handler_.serve(stream);
}

Awaitable<void> Http2Connection::serve_rest(Http2Stream* stream, std::unique_ptr<Http2Task> task,
                                            Awaitable<void> rest) {
  const HandlerEnd end{*this, *stream};
  // Both refer to the stream, so they end before the handler does.
  const std::unique_ptr<Http2Task> own_task = std::move(task);
  Awaitable<void> own_rest = std::move(rest);
  co_await asio::post(use_awaitable);
  if (own_rest.valid()) co_await Awaitable<void>(std::move(own_rest));
}

// A client that sends a request without having heard the server is not the one that was sent away.
Awaitable<void> Http2Connection::keep_waiting(std::shared_ptr<const Reconnects::Wait> wait) {
  const base::Instant since = now();
  const auto is_wanted = [this] {
    return is_stopping_ || nghttp2_session_get_last_proc_stream_id(session_.get()) != 0;
  };
  while (!is_wanted() && server_.options_.reconnects->lasts(*wait, since, now()))
    co_await sleep_for(waiting_look_interval);
}

Awaitable<void> Http2Connection::write_loop() {
  if (Reconnects* reconnects = server_.options_.reconnects; reconnects != nullptr && origin() != nullptr) {
    if (auto wait = reconnects->on_connection(origin()->address, now())) co_await keep_waiting(std::move(wait));
  }
  while (is_held_) {
    is_writer_awake_ = false;
    co_await has_output_.wait();
  }
  for (bool has_rested = false; !is_closing_;) {
    is_writer_awake_ = true;
    if (!fill_output()) {
      is_over_ = true;
      co_return stop();
    }
    if (out_.empty()) buffers_.trim(out_);
    // Once after the settings: later frames have shown that the connection needs the pages.
    if (out_.empty() && !std::exchange(has_rested, true)) frames_.release();
    stream_.expect_write(out_.size());
    count_buffers();
    if (out_.empty()) {
      is_writer_awake_ = false;
      check_at_rest();
      co_await has_output_.wait();
      continue;
    }
    if (!std::exchange(has_written_, true)) ack_awaited_since_ = now();
    deadline_.arm(server_.options_.write_timeout);
    // Through the reactor, although the socket mostly has room: io_uring sends the answers of many connections by one
    // system call. Sent one by one they cost a third of the throughput of reads.
    const auto [error, size] = co_await asio::async_write(stream_, asio::buffer(out_), InLargePieces(), as_result);
    deadline_.disarm();
    server_.counters_.sent_bytes += size;
    stream_.count(&Traffic::sent_bytes, size);
    out_.clear();
    sampled_bytes_ += size;
    if (window_ping_.is_linked() && sampled_bytes_ >= window_sample_bytes) answer_window_ping();
    if (!error) continue;
    count_if_unresponsive(error);
    abort_connection(stream_.socket());
    stop();
  }
}

// False when the connection is over: nothing is left to be sent, and nothing more may come.
bool Http2Connection::fill_output() {
  const std::size_t bytes_max = buffers_.may_grow() ? write_bytes_max : write_bytes_min;
  while (out_.size() < bytes_max) {
    const std::uint8_t* bytes = nullptr;
    const ssize_t size = nghttp2_session_mem_send(session_.get(), &bytes);
    if (size < 0) return false;
    if (size == 0) break;
    frames_.on_frame(bytes, static_cast<std::size_t>(size));
    // A full frame is the first of several, and a string that doubles would copy them again.
    if (size >= frame_bytes_max) out_.reserve(std::min(unsent_bytes_, bytes_max) + 2 * frame_bytes_max);
    out_.append(view(bytes, static_cast<std::size_t>(size)));
  }
  return !out_.empty() || nghttp2_session_want_read(session_.get()) != 0 ||
         nghttp2_session_want_write(session_.get()) != 0;
}

// Called when every frame has left. nghttp2 renews the window once half of it was returned, so more than half is missing
// only if bytes were lost.
void Http2Connection::check_at_rest() const {
  const std::int32_t missing_bytes = nghttp2_session_get_effective_recv_data_length(session_.get());
  WW_ASSERT_MSG(missing_bytes <= server_.options_.connection_window_bytes / 2 + frame_bytes_max,
                "every received byte returns to the connection's window");
  if (streams_.empty()) {
    WW_ASSERT(unread_bytes_ == 0);
    WW_ASSERT(work_bytes_ == 0);
    WW_ASSERT(unsent_bytes_ == 0);
    WW_ASSERT(refused_streams_ == 0);
  }
}

void Http2Connection::on_request_head(Http2Stream& stream) {
  stream.is_started_ = true;
  stream.received_at_ = now();
  if (stream.method_.empty() || stream.path_.empty()) {
    reset(stream, NGHTTP2_PROTOCOL_ERROR);
  } else if (is_stopping_) {
    reset(stream, NGHTTP2_REFUSED_STREAM);  // nothing was done, so the client may ask another member
  } else if (stream_.reserve_place() != nullptr && !stream_.reserve_place()->admits(stream.path_, now())) {
    ++count_of(RefusalKind::connection_limit);
    end_before(stream, "too many connections");
  } else if (takes_only_questions_ && !server_.handler_.is_question(stream) && !server_.handler_.ends_hold(stream)) {
    ++count_of(RefusalKind::connection_not_caught_up);
    // A channel of gRPC connects again at once. That connection is kept waiting, so that it gets no more calls.
    if (Reconnects* reconnects = server_.options_.reconnects; reconnects != nullptr && origin() != nullptr) {
      reconnects->expect(origin()->address, now());
    }
    end_before(stream, "this member takes no clients");
  } else {
    // Short answers that this client leaves unread must not take the room of other clients' short answers.
    const MemoryShare& answers = server_.answers_;
    const bool is_hoarding =
        unsent_bytes_ > answers.bytes_max() / 16 && answers.held_bytes() > answers.bytes_max() / 4 * 3;
    if (is_hoarding || !stream.memory_.try_hold(Http2Stream::own_bytes + stream.head_bytes_)) stream.refuse();
    starting_.push_back(&stream);
  }
}

bool Http2Connection::on_ping(const nghttp2_ping& ping) {
  if ((ping.hd.flags & NGHTTP2_FLAG_ACK) != 0) {
    on_ack();
    return true;
  }
  if (!std::ranges::equal(ping.opaque_data, window_ping) || window_ping_.is_linked())
    return nghttp2_submit_ping(session_.get(), NGHTTP2_FLAG_ACK, ping.opaque_data) == 0;
  if (sampled_bytes_ < window_sample_bytes) {
    window_ping_.arm(window_ping_delay_max);
  } else {
    answer_window_ping();
  }
  return true;
}

void Http2Connection::answer_window_ping() {
  window_ping_.disarm();
  sampled_bytes_ = 0;
  nghttp2_submit_ping(session_.get(), NGHTTP2_FLAG_ACK, window_ping.data());
  wake_writer();
}

void Http2Connection::on_ack() {
  const auto since = std::exchange(ack_awaited_since_, std::nullopt);
  if (!since || origin() == nullptr) return;
  origin()->acks.round_trip_us = static_cast<std::uint64_t>((now() - *since) / base::microseconds(1));
  ++origin()->acks.count;
}

void Http2Connection::send_ping() {
  if (!has_written_ || ack_awaited_since_) return;
  ack_awaited_since_ = now();
  nghttp2_submit_ping(session_.get(), NGHTTP2_FLAG_NONE, nullptr);
  wake_writer();
}

void Http2Connection::on_silence() {
  // A client that has not heard the server yet cannot get a PING.
  if (!has_written_) return silence_.arm(server_.options_.ping_interval);
  if (!std::exchange(is_pinged_, true)) {
    silence_.arm(server_.options_.ping_timeout);
    return send_ping();
  }
  deadline_.expire();
}

// The GOAWAY says that this request has not begun, so its client repeats it on another connection.
void Http2Connection::end_before(Http2Stream& stream, std::string_view reason) {
  is_stopping_ = stream.is_reset_ = true;
  submit_goaway(session_.get(), std::max(stream.id_ - 2, 0), reason);
  wake_writer();
}

void Http2Connection::on_body(Http2Stream& stream, std::string_view bytes) {
  if (stream.is_refused_) return;
  // The long requests of one connection leave half of the share to other connections.
  const std::size_t body_bytes = stream.body_.size() + bytes.size();
  const bool is_greedy = body_bytes > MemoryShare::small_bytes_max && unread_bytes_ > server_.bodies_.bytes_max() / 2;
  if (stream.is_expecting_) {
    stream.body_memory_.hold(body_bytes);
  } else if (is_greedy || !stream.body_memory_.try_hold(body_bytes)) {
    stream_.count(&Traffic::refusals);
    return reset(stream, NGHTTP2_ENHANCE_YOUR_CALM);
  }
  unread_bytes_ += bytes.size();
  stream.body_.append(bytes);
  stream.received_at_ = now();
  stream.has_more_.notify();
}

void Http2Connection::reset(Http2Stream& stream, std::uint32_t error) {
  if (std::exchange(stream.is_reset_, true)) return;
  stream.free_output();
  if (stream.is_closed_) return;
  nghttp2_submit_rst_stream(session_.get(), NGHTTP2_FLAG_NONE, stream.id_, error);
  wake_writer();
}

void Http2Connection::on_closed(Http2Stream& stream, std::uint32_t) {
  stream.is_closed_ = true;
  ++stream_changes_;
  std::erase(starting_, &stream);
  // An answer that has left is complete; in every other case nobody waits for it any more.
  stream.cancel_handler();
  forget_if_over(stream);
}

void Http2Connection::on_handled(Http2Stream& stream) {
  stream.handler_ = nullptr;
  stream.is_running_ = false;
  if (!stream.is_closed_ && !stream.has_ended_) reset(stream, NGHTTP2_INTERNAL_ERROR);
  forget_if_over(stream);
}

void Http2Connection::forget_if_over(Http2Stream& stream) {
  if (!stream.is_closed_ || stream.is_running_) return;
  unread_bytes_ -= stream.unread().size();
  stream.free_output();
  stream.end_work();
  if (stream.is_refused_) --refused_streams_;
  --server_.counters_.open_streams;
  streams_.erase(stream.place_);
  if (streams_.empty()) used_at_ = now();
}

void Http2Connection::begin_drain() {
  nghttp2_submit_shutdown_notice(session_.get());
  wake_writer();
}

void Http2Connection::end_streams() {
  if (is_held_) return turn_away();
  start_handlers(false);
  is_stopping_ = true;
  for (Http2Stream& stream : streams_) {
    stream.is_server_stopping_ = true;
    if (stream.is_endless_) stream.cancel_handler();
  }
  submit_goaway(session_.get(), nghttp2_session_get_last_proc_stream_id(session_.get()), "graceful_stop");
  wake_writer();
}

ssize_t Http2Connection::next_body_bytes(Http2Stream& stream, std::uint8_t* to, std::size_t size,
                                         std::uint32_t* flags) {
  if (stream.is_reset_ || (!stream.has_output() && !stream.has_ended_)) {
    stream.is_deferred_ = true;
    return NGHTTP2_ERR_DEFERRED;
  }
  if (!buffers_.may_grow()) size = std::min(size, write_bytes_min);
  char* const bytes = reinterpret_cast<char*>(to);
  std::size_t taken = stream.out_.copy(bytes, size, stream.out_begin_);
  stream.out_begin_ += taken;
  if (stream.source_ != nullptr) taken += stream.source_->read(bytes + taken, size - taken);
  progress_at_ = stream.progress_at_ = now();
  if (stream.out_begin_ == stream.out_.size() && (stream.source_ == nullptr || !stream.source_->has_more())) {
    stream.free_output();
    if (stream.has_ended_) {
      *flags |= NGHTTP2_DATA_FLAG_EOF;
      if (!stream.trailers_.empty()) {
        *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
        submit_trailers(stream);
      }
    }
  }
  if (stream.source_ == nullptr) stream.has_room_.notify();
  return static_cast<ssize_t>(taken);
}

void Http2Connection::submit_trailers(Http2Stream& stream) {
  const FieldList list(stream.trailers_);
  nghttp2_submit_trailer(session_.get(), stream.id_, list.data(), list.size());
}

void Http2Connection::submit_head(Http2Stream& stream, std::span<const Http2Field> head, bool has_body) {
  const FieldList list(head);
  const nghttp2_data_provider body{.source = {.ptr = &stream}, .read_callback = Callbacks::read_body};
  nghttp2_submit_response(session_.get(), stream.id_, list.data(), list.size(), has_body ? &body : nullptr);
}

}  // namespace whitewater::net
