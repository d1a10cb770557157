// Http2Connection: one client's connection: moves bytes between the socket and nghttp2, which knows the protocol, and
// runs a handler for each stream. Owned by the Http2Server's coroutine that serves the socket; reactor thread.
#pragma once

#include <nghttp2/nghttp2.h>

#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "net/buffer_account.hpp"
#include "net/http2/frame_buffer.hpp"
#include "net/http2/server.hpp"
#include "net/task_group.hpp"

namespace whitewater::net {

class Http2Connection : public Http2Server::Hook {
 public:
  Http2Connection(Http2Server& server, Stream stream);
  ~Http2Connection();
  Http2Connection(const Http2Connection&) = delete;
  Http2Connection& operator=(const Http2Connection&) = delete;

  // `head`: what was read already.
  Awaitable<void> run(std::string head);
  [[nodiscard]] const Origin* origin() const { return stream_.origin().get(); }
  // The server's Hold has changed.
  void follow_hold();
  // Sends a PING, unless an earlier PING or the SETTINGS are still unacknowledged.
  void send_ping();
  void begin_drain();
  void end_streams();
  // Memory is short: frees what an idle connection can do without, and ends one that the share has dismissed.
  void shrink();
  void end_if_stalled(base::Instant since);
  // Ends the connection in order if it has had no request since then, or for a moment on the OperatorReserve. False: it stays.
  bool end_if_idle(base::Instant since);

 private:
  friend class Http2Stream;
  struct Callbacks;
  struct HandlerEnd;
  struct DeleteSession {
    void operator()(nghttp2_session* session) const { nghttp2_session_del(session); }
  };

  void submit_settings();
  // Whether the requests that have come still wait.
  [[nodiscard]] bool stays_held();
  void end_hold();
  void open_for_questions();
  void turn_away();
  Awaitable<void> keep_waiting(std::shared_ptr<const Reconnects::Wait> wait);
  Awaitable<void> read_loop();
  Awaitable<void> write_loop();
  Awaitable<void> serve(Http2Stream* stream);
  Awaitable<void> serve_rest(Http2Stream* stream, std::unique_ptr<Http2Task> task, Awaitable<void> rest);
  void stop();
  Awaitable<void> cancel_handlers();
  Awaitable<void> cancel_next_turn(std::int32_t id);
  void look_for_stalls_soon();
  void look_for_stalls();
  void count_buffers() { buffers_.count(in_.capacity() + out_.capacity() + frames_.resident_bytes()); }
  // Its client has more requests in work than memory should hold for one connection.
  [[nodiscard]] bool is_overfed() const;
  // Takes as many of the bytes as one turn should. False: the protocol is broken beyond an answer.
  [[nodiscard]] bool take(std::string_view& bytes);
  void start_handlers(bool has_more_input);
  void start_handler(Http2Stream& stream);
  [[nodiscard]] bool fill_output();
  void check_at_rest() const;
  void wake_writer() {
    if (!std::exchange(is_writer_awake_, true)) has_output_.notify();
  }
  void on_request_head(Http2Stream& stream);
  // False: the client floods the connection with pings.
  [[nodiscard]] bool on_ping(const nghttp2_ping& ping);
  void answer_window_ping();
  void on_ack();
  void on_silence();
  void end_before(Http2Stream& stream, std::string_view reason);
  void on_body(Http2Stream& stream, std::string_view bytes);
  void on_closed(Http2Stream& stream, std::uint32_t error);
  void on_handled(Http2Stream& stream);
  void forget_if_over(Http2Stream& stream);
  void reset(Http2Stream& stream, std::uint32_t error);
  [[nodiscard]] ssize_t next_body_bytes(Http2Stream& stream, std::uint8_t* to, std::size_t size, std::uint32_t* flags);
  void submit_head(Http2Stream& stream, std::span<const Http2Field> head, bool has_body);
  void submit_trailers(Http2Stream& stream);

  Http2Server& server_;
  Stream stream_;
  Deadline deadline_;
  Deadline stall_look_;            // armed while a stream may have output
  Deadline hold_limit_;            // armed once a request waits for the end of the hold
  Deadline question_delay_;        // armed while the connection is held under Hold::all_but_questions
  Deadline window_ping_;           // armed while a client's measurement of its window waits for the answer
  Deadline silence_;               // armed if the options ask for pings; each read starts it again
  base::Instant progress_at_;      // when the client last took bytes of any answer
  base::Instant used_at_ = now();  // when its last stream ended
  std::optional<base::Instant> ack_awaited_since_;  // when the unacknowledged SETTINGS or PING was sent
  BufferAccount buffers_;
  FrameBuffer frames_;
  std::unique_ptr<nghttp2_session, DeleteSession> session_;
  std::list<Http2Stream> streams_;
  std::vector<Http2Stream*> starting_;  // their heads came with the bytes that were read last
  std::size_t stream_changes_ = 0;      // streams that those bytes have opened or closed
  std::size_t refused_streams_ = 0;
  std::size_t sampled_bytes_ = 0;  // sent since the last answer to a window ping
  std::size_t unread_bytes_ = 0;
  std::size_t work_bytes_ = 0;    // of the requests that are in work
  std::size_t unsent_bytes_ = 0;  // in the buffers of the streams
  std::string in_;
  std::string out_;
  Event has_output_;
  bool is_writer_awake_ = false;  // it looks for output before it sleeps again
  bool is_held_ = false;          // nothing is written, and no handler is started
  bool takes_only_questions_ = false;
  bool has_written_ = false;
  bool is_pinged_ = false;  // a keep-alive PING was sent, and nothing has been read since
  bool is_stopping_ = false;
  bool is_over_ = false;     // the last answer has left
  bool is_closing_ = false;  // the handlers are being cancelled
  TaskGroup tasks_;
};

}  // namespace whitewater::net
