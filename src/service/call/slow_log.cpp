#include "service/call/slow_log.hpp"

#include <utility>

#include "base/host_port.hpp"
#include "base/utf8.hpp"
#include "service/call/stages.hpp"

namespace whitewater::service {
namespace {

using StageTimes = std::vector<status::SlowRequest::StageTime>;

std::int64_t whole_us(base::Duration time) { return time / base::microseconds(1); }

template <class Request>
std::string_view first_key(const Request& request) {
  if constexpr (std::is_same_v<Request, kv::TxnRequest>) {
    if (!request.compare.empty()) return request.compare.front().key;
    const auto& operations = request.success.empty() ? request.failure : request.success;
    if (operations.empty()) return {};
    return std::visit([](const auto& operation) { return first_key(operation); }, operations.front().op);
  } else if constexpr (requires { request.key; }) {
    return request.key;
  } else {
    return {};
  }
}

// Returns the duration of each stage of a call. The last element is always the stage in which the call ended.
StageTimes stage_times(const StageClock& clock, base::Instant ended) {
  StageTimes times;
  if (clock.logged) {
    const StageDurations stages = stages_of_write(clock, *clock.logged, ended);
    for (std::size_t i = 0; i < stages.size(); ++i) {
      const std::optional<base::Duration>& time = stages.at(i);
      if (time) times.push_back({std::string(describe(static_cast<status::Stage>(i))), whole_us(*time)});
    }
    return times;
  }
  times.push_back({std::string(describe(status::Stage::accept)), whole_us(clock.parsed - clock.received)});
  if (clock.confirmed) times.push_back({"confirm", whole_us(*clock.confirmed - clock.parsed)});
  times.push_back({"serve", whole_us(ended - clock.confirmed.value_or(clock.parsed))});
  return times;
}

}  // namespace

class SlowLog::TimedChunks final : public Chunks {
 public:
  TimedChunks(SlowLog& log, const api::Method& method, status::SlowRequest request, std::unique_ptr<Chunks> chunks)
      : log_(log), method_(method), request_(std::move(request)), chunks_(std::move(chunks)) {}

  [[nodiscard]] std::uint64_t size_bytes() const override { return chunks_->size_bytes(); }
  net::Awaitable<Next> next() override {
    const base::Instant began = net::now();
    Next chunk = co_await chunks_->next();
    const base::Instant now = net::now();
    request_.total_us += whole_us(now - began);
    request_.stages.back().us += whole_us(now - began);
    if (chunk && chunk->size_bytes() > 0) {
      request_.answer_bytes += chunk->size_bytes();
    } else if (log_.is_slow(method_, base::microseconds(request_.total_us)) && log_.recent_.on_slow_request(now)) {
      if (!chunk) request_.outcome = describe(chunk.error().code);
      log_.sink_.write(log_.recent_.add(now, request_));
    }
    co_return chunk;
  }

 private:
  SlowLog& log_;
  const api::Method& method_;
  status::SlowRequest request_;
  std::unique_ptr<Chunks> chunks_;
};

SlowLog::Key SlowLog::key_of(const api::Request& request) {
  const std::string_view key = std::visit([](const auto& one) { return first_key(one); }, request);
  return {key.data(), std::min(key.size(), Key::static_capacity)};
}

void SlowLog::report(const Call& call, base::Instant ended) {
  if (recent_.on_slow_request(ended)) sink_.write(recent_.add(ended, describe_call(call, ended)));
}

std::unique_ptr<Chunks> SlowLog::time_chunks(const Call& call, base::Instant begun, std::unique_ptr<Chunks> chunks) {
  return std::make_unique<TimedChunks>(*this, call.method, describe_call(call, begun), std::move(chunks));
}

status::SlowRequest SlowLog::describe_call(const Call& call, base::Instant ended) const {
  const net::Origin* origin = call.context.caller.origin.get();
  const bool has_address = origin != nullptr && !origin->address.empty();
  return {.method = call.method.name,
          .key = base::key_text({call.key.data(), call.key.size()}),
          .client = std::string(clients_.name_of(call.context.caller)),
          .address = has_address ? describe(base::HostPort{origin->address, origin->port}) : std::string(),
          .outcome = std::string(describe(call.code)),
          .request_bytes = call.context.request_bytes,
          .answer_bytes = call.answer_bytes,
          .total_us = whole_us(ended - call.context.clock.received),
          .stages = stage_times(call.context.clock, ended)};
}

}  // namespace whitewater::service
