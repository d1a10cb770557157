#include "service/remote/calls.hpp"

#include <boost/asio/post.hpp>
#include <optional>
#include <utility>

namespace whitewater::service {
namespace {

// The base class of cross-thread calls in which the network thread waits for one result at a time from the replica's
// thread.
class Question : public Crossing {
 public:
  explicit Question(Sides& sides) : Crossing(sides), answered(sides.network) {}

  // The next three fields belong to the network thread.
  net::Event answered;
  bool is_answered = false;
  // An optional callback for the next result from the replica's thread. If it is set, it is called once, and the event
  // `answered` is not signalled for that result.
  PendingCall::Listener* listener = nullptr;

 protected:
  // Notifies the network thread that a result is ready. From then on, the fields that hold the result belong to the
  // network thread.
  void answer() { tell<&Question::on_answer>(sides_.to_network, this); }

 private:
  void on_answer() {
    is_answered = true;
    if (listener == nullptr) return answered.resume_now();
    std::exchange(listener, nullptr)->on_ready();
  }
};

class RemoteCall final : public Question, private PendingCall::Listener {
 public:
  RemoteCall(Sides& sides, net::MemoryShare& answers, const api::Method& method, api::Request& request,
             CallContext& own)
      : Question(sides), context(std::move(own)), memory(answers), method_(method), request_(std::move(request)) {
    context.is_remote = true;
    set_request_bytes(context.request_bytes);
  }

  void ask_for_chunk() {
    is_answered = false;
    tell<&RemoteCall::on_chunk_wanted>(sides_.to_replica, this);
  }

  CallContext context;
  // The call's outcome, and the next chunk of its response. The replica's thread sets one of them and then calls
  // answer(). If the call was cancelled, answer() is called with neither set.
  std::optional<OutcomeOrRefusal> outcome;
  std::optional<Chunks::Next> chunk;
  // The total size of the response's chunks. It is set only for a chunked response, whose Chunks object stays on the
  // replica's thread.
  std::optional<std::uint64_t> chunks_bytes;
  net::MemoryShare::Part memory;

 private:
  void begin() override {
    is_beginning_ = true;
    served_ = sides_.services.open(method_, request_, context);
    served_->begin(*this);
    is_beginning_ = false;
    if (std::exchange(is_ready_, false)) go_on();
  }
  void on_ready() override {
    is_ready_ = is_beginning_;
    if (is_ready_) return;
    if (served_->is_done()) return go_on();
    // This callback may run inside the replica, which is not reentrant, so continue the call in a later reactor turn.
    boost::asio::post(sides_.tasks.executor(), [this, self = shared_from_this()] {
      if (served_) go_on();
    });
  }
  void go_on() { served_->is_done() ? on_task_end() : run(served_->finish()); }

  void on_task_end() override {
    if (served_ && served_->is_done()) take_outcome();
    served_.reset();
    answer();
    if (!chunks_) leave();
  }
  void take_outcome() {
    outcome.emplace(served_->take_outcome());
    if (!*outcome) return;
    chunks_ = std::move((*outcome)->chunks);
    if (chunks_) chunks_bytes = chunks_->size_bytes();
    const std::size_t bytes = api::memory_bytes((*outcome)->response);
    if (bytes > uncounted_answer_bytes) memory.hold(bytes);
  }

  void on_chunk_wanted() { run(take_chunk()); }
  net::Awaitable<void> take_chunk() { chunk.emplace(co_await chunks_->next()); }
  void release() override {
    served_.reset();
    chunks_.reset();
  }

  const api::Method& method_;
  api::Request request_;
  std::unique_ptr<PendingCall> served_;
  bool is_beginning_ = false;
  bool is_ready_ = false;
  std::unique_ptr<Chunks> chunks_;
};

// The network thread's proxy for a chunked response. It requests one chunk ahead, so that the replica's thread locates
// the next chunk while the network thread loads and sends the current one.
class RemoteChunks final : public Chunks {
 public:
  RemoteChunks(std::shared_ptr<RemoteCall> call, Crossing::Attendance attendance, std::uint64_t size_bytes)
      : call_(std::move(call)), attendance_(std::move(attendance)), size_bytes_(size_bytes) {
    call_->ask_for_chunk();
  }

  [[nodiscard]] std::uint64_t size_bytes() const override { return size_bytes_; }
  net::Awaitable<Next> next() override {
    if (!call_->is_answered) co_await call_->answered.next();
    auto chunk = std::exchange(call_->chunk, std::nullopt);
    if (!chunk) net::throw_cancelled();
    if (*chunk && (*chunk)->size_bytes() > 0) call_->ask_for_chunk();
    co_return std::move(*chunk);
  }

 private:
  std::shared_ptr<RemoteCall> call_;
  Crossing::Attendance attendance_;
  std::uint64_t size_bytes_;
};

// The network thread's side of a RemoteCall.
class CrossingCall final : public PendingCall {
 public:
  CrossingCall(std::shared_ptr<RemoteCall> call, CallContext& context) : call_(std::move(call)), context_(context) {}
  ~CrossingCall() override { call_->listener = nullptr; }
  CrossingCall(const CrossingCall&) = delete;
  CrossingCall& operator=(const CrossingCall&) = delete;

  void begin(Listener& listener) override {
    call_->listener = &listener;
    attendance_.emplace(call_);
  }
  [[nodiscard]] bool is_done() const override { return call_->outcome.has_value(); }
  // This is reached only if there is no outcome, which means that the replica's thread has cancelled the call.
  net::Awaitable<void> finish() override {
    net::throw_cancelled();
    co_return;
  }
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override {
    context_.clock = call_->context.clock;
    call_->memory.hold(0);
    if (call_->chunks_bytes) {
      (*call_->outcome)->chunks = std::make_unique<RemoteChunks>(call_, std::move(*attendance_), *call_->chunks_bytes);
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
      : Question(sides), request_(std::move(request)), context_(std::move(context)) {
    set_request_bytes(request_.body.size());
  }

  std::optional<api::HttpAnswer> page;

 private:
  void begin() override { run(ask()); }
  net::Awaitable<void> ask() { page.emplace(co_await sides_.services.page(std::move(request_), &context_)); }
  void on_task_end() override {
    leave();
    answer();
  }

  PageRequest request_;
  CallContext context_;
};

}  // namespace

std::unique_ptr<PendingCall> cross_call(Sides& sides, net::MemoryShare& answers, const api::Method& method,
                                        api::Request& request, CallContext& context) {
  return std::make_unique<CrossingCall>(std::make_shared<RemoteCall>(sides, answers, method, request, context),
                                        context);
}

net::Awaitable<api::HttpAnswer> cross_page(Sides* sides, PageRequest request, CallContext* context) {
  const auto call = std::make_shared<RemotePage>(*sides, std::move(request), *context);
  const Crossing::Attendance attendance(call);
  co_await call->answered.next();
  if (!call->page) net::throw_cancelled();
  co_return std::move(*call->page);
}

}  // namespace whitewater::service
