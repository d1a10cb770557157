#include "service/remote/calls.hpp"

#include <boost/asio/post.hpp>
#include <exception>
#include <optional>
#include <utility>

#include "service/call/unary_call.hpp"

namespace whitewater::service {
namespace {

// A crossing whose caller waits for one result at a time.
class Question : public Crossing {
 public:
  explicit Question(Sides& sides) : Crossing(sides), answered(sides.network) {}

  // Of the network thread.
  net::Event answered;
  bool is_answered = false;
  PendingCall::Listener* listener = nullptr;  // is told the next answer instead of `answered`

 protected:
  // What the result is in belongs to the network thread from here on.
  void answer() { tell<&Question::on_answer>(sides_.to_network, this); }
  // On the network thread, before its caller is told.
  virtual void complete_answer() {}

 private:
  void on_answer() {
    complete_answer();
    is_answered = true;
    if (listener == nullptr) return answered.resume_now();
    std::exchange(listener, nullptr)->on_ready();
  }
};

class RemoteCall final : public Question, private PendingCall::Listener {
 public:
  RemoteCall(Sides& sides, net::MemoryShare& answers, const api::Method& method, api::Request& request,
             CallContext& own)
      : Question(sides), context(std::move(own)), memory(answers), method_(method), request_(std::move(request)) {}

  void ask_for_piece() {
    is_answered = false;
    tell<&RemoteCall::on_piece_wanted>(sides_.to_replica, this);
  }

  CallContext context;
  // Nothing in these: the replica's thread has cancelled the call.
  std::optional<OutcomeOrRefusal> outcome;
  std::optional<boost::system::result<Piece, api::Status>> piece;
  std::optional<std::uint64_t> pieces_bytes;  // the outcome has pieces, which stay on the replica's thread
  net::MemoryShare::Part memory;
  // The pair cannot be read. The caller's task throws this, and so ends the member in order and with its exit code.
  std::exception_ptr failure;

 private:
  void begin() override {
    is_beginning_ = true;
    served_
        .emplace(sides_.dispatcher, method_, request_, context, static_cast<Listener&>(*this), kv::Reader::other_thread)
        .begin();
    is_beginning_ = false;
    if (std::exchange(is_ready_, false)) go_on();
  }
  void on_ready() override {
    is_ready_ = is_beginning_;
    if (is_ready_) return;
    if (served_->is_done()) return go_on();
    // The replica is in the middle of its work.
    boost::asio::post(sides_.tasks.executor(), [this, self = shared_from_this()] {
      if (served_) go_on();
    });
  }
  void go_on() { served_->is_done() ? on_task_end() : run(served_->finish()); }

  void on_task_end() override {
    if (served_ && served_->is_done()) take_outcome();
    served_.reset();
    answer();
    if (!pieces_) leave();
  }
  void take_outcome() {
    outcome.emplace(served_->take_outcome());
    if (!*outcome) return;
    pieces_ = std::move((*outcome)->pieces);
    if (pieces_) pieces_bytes = pieces_->size_bytes();
    unread_ = served_->take_unread();
    const std::size_t bytes = api::memory_bytes((*outcome)->response) + (unread_ ? unread_->memory_bytes : 0);
    if (bytes > uncounted_answer_bytes) memory.hold(bytes);
  }
  void complete_answer() override {
    if (!unread_) return;
    try {
      read_pair(*std::exchange(unread_, std::nullopt));
    } catch (const base::FatalError&) {
      outcome.reset();
      failure = std::current_exception();
    }
  }
  void read_pair(const kv::UnreadPair& unread) {
    if (auto pair = unread.read()) {
      std::get<kv::RangeResponse>((*outcome)->response).kvs.push_back(std::move(*pair));
    } else {
      outcome.emplace(api::to_status(base::make_error_code(base::Errc::stopped)));
    }
  }

  void on_piece_wanted() { run(take_piece()); }
  net::Awaitable<void> take_piece() { piece.emplace(co_await pieces_->next()); }
  void release() override {
    served_.reset();
    pieces_.reset();
  }

  const api::Method& method_;
  api::Request request_;
  std::optional<UnaryCall> served_;
  bool is_beginning_ = false;
  bool is_ready_ = false;
  std::unique_ptr<Pieces> pieces_;
  std::optional<kv::UnreadPair> unread_;  // crosses with the outcome
};

// The next piece is located while this thread reads and sends the last one.
class RemotePieces final : public Pieces {
 public:
  RemotePieces(std::shared_ptr<RemoteCall> call, Crossing::Attendance attendance, std::uint64_t size_bytes)
      : call_(std::move(call)), attendance_(std::move(attendance)), size_bytes_(size_bytes) {
    call_->ask_for_piece();
  }

  [[nodiscard]] std::uint64_t size_bytes() const override { return size_bytes_; }
  net::Awaitable<boost::system::result<Piece, api::Status>> next() override {
    if (!call_->is_answered) co_await call_->answered.next();
    auto piece = std::exchange(call_->piece, std::nullopt);
    if (!piece) net::throw_cancelled();
    if (*piece && **piece) call_->ask_for_piece();
    co_return std::move(*piece);
  }

 private:
  std::shared_ptr<RemoteCall> call_;
  Crossing::Attendance attendance_;
  std::uint64_t size_bytes_;
};

// The network thread's side of a RemoteCall.
class CrossingCall final : public PendingCall {
 public:
  CrossingCall(std::shared_ptr<RemoteCall> call, CallContext& context, Listener& listener)
      : call_(std::move(call)), context_(context) {
    call_->listener = &listener;
  }
  ~CrossingCall() override { call_->listener = nullptr; }
  CrossingCall(const CrossingCall&) = delete;
  CrossingCall& operator=(const CrossingCall&) = delete;

  void begin() override { attendance_.emplace(call_); }
  [[nodiscard]] bool is_done() const override { return call_->outcome.has_value(); }
  net::Awaitable<void> finish() override {
    if (call_->failure) std::rethrow_exception(call_->failure);
    net::throw_cancelled();
    co_return;
  }
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override {
    context_.clock = call_->context.clock;
    call_->memory.hold(0);
    if (call_->pieces_bytes) {
      (*call_->outcome)->pieces = std::make_unique<RemotePieces>(call_, std::move(*attendance_), *call_->pieces_bytes);
    } else {
      attendance_->end_quietly();
    }
    return std::move(*call_->outcome);
  }

 private:
  std::shared_ptr<RemoteCall> call_;
  CallContext& context_;
  std::optional<Crossing::Attendance> attendance_;
};

class RemotePage final : public Question {
 public:
  RemotePage(Sides& sides, PageRequest request, CallContext context)
      : Question(sides), request_(std::move(request)), context_(std::move(context)) {}

  std::optional<api::HttpAnswer> page;

 private:
  void begin() override { run(ask()); }
  net::Awaitable<void> ask() { page.emplace(co_await sides_.dispatcher.page(std::move(request_), &context_)); }
  void on_task_end() override {
    leave();
    answer();
  }
  void release() override {}

  PageRequest request_;
  CallContext context_;
};

}  // namespace

std::unique_ptr<PendingCall> cross_call(Sides& sides, net::MemoryShare& answers, const api::Method& method,
                                        api::Request& request, CallContext& context, PendingCall::Listener& listener) {
  return std::make_unique<CrossingCall>(std::make_shared<RemoteCall>(sides, answers, method, request, context), context,
                                        listener);
}

net::Awaitable<api::HttpAnswer> cross_page(Sides* sides, PageRequest request, CallContext* context) {
  const auto call = std::make_shared<RemotePage>(*sides, std::move(request), *context);
  const Crossing::Attendance attendance(call);
  co_await call->answered.next();
  if (!call->page) net::throw_cancelled();
  co_return std::move(*call->page);
}

}  // namespace whitewater::service
