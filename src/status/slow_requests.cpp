#include "status/slow_requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/utf8.hpp"
#include "status/fields.hpp"

namespace whitewater::status {
namespace {

std::string milliseconds_text(std::int64_t us) { return fmt::format("{:.1f}", static_cast<double>(us) / 1000); }

}  // namespace

void fields(Fields& io, SlowRequest::StageTime& time) {
  io("stage", time.stage);
  io("us", time.us);
}

void fields(Fields& io, SlowRequest& request) {
  io("member", request.member);
  io("age_ms", request.age_ms);
  io("method", request.method);
  io.sparse("key", request.key);
  io("client", request.client);
  io("address", request.address);
  io("outcome", request.outcome);
  io("request_bytes", request.request_bytes);
  io("answer_bytes", request.answer_bytes);
  io("total_us", request.total_us);
  io("stages", request.stages);
}

const SlowRequest::StageTime* longest_stage(const SlowRequest& request) {
  // Find the stage that best explains why the request was slow. The stage `commit` includes `log_write` and
  // `replicate`, so it is always longer than they are. Count only half of its time, so that the more specific stage is
  // chosen if it took most of that time.
  const auto weight = [](const SlowRequest::StageTime& time) { return time.stage == "commit" ? time.us / 2 : time.us; };
  const auto longest = std::ranges::max_element(request.stages, {}, weight);
  return longest != request.stages.end() ? &*longest : nullptr;
}

base::LogLine to_log_line(const SlowRequest& request, std::uint64_t skipped_count) {
  base::LogLine line{base::LogLevel::warn, "request", "a request was slow", {{"method", request.method}}};
  if (!request.key.empty()) line.fields.emplace_back("key", request.key);
  if (!request.client.empty()) line.fields.emplace_back("client", base::key_text(request.client));
  if (!request.address.empty()) line.fields.emplace_back("address", request.address);
  line.fields.emplace_back("outcome", request.outcome);
  line.fields.emplace_back("request_bytes", request.request_bytes);
  line.fields.emplace_back("answer_bytes", request.answer_bytes);
  line.fields.emplace_back("total_ms", milliseconds_text(request.total_us));
  for (const auto& [stage, us] : request.stages) line.fields.emplace_back(stage + "_ms", milliseconds_text(us));
  if (skipped_count > 0) line.fields.emplace_back("skipped", skipped_count);
  return line;
}

std::string encode_slow_requests(const std::vector<SlowRequest>& requests) { return to_json(requests); }

std::optional<std::vector<SlowRequest>> parse_slow_requests(std::string_view json) {
  return from_json<std::vector<SlowRequest>>(json);
}

bool RecentSlowRequests::on_slow_request(base::Instant now) {
  ++count_;
  const base::Instant limited_until = std::max(limited_until_.value_or(now), now) + interval;
  if (limited_until - now > burst_count * interval) {
    ++skipped_count_;
    return false;
  }
  limited_until_ = limited_until;
  return true;
}

base::LogLine RecentSlowRequests::add(base::Instant now, SlowRequest request) {
  if (kept_.size() == kept_max) kept_.pop_back();
  kept_.push_front({now, std::move(request)});
  return to_log_line(kept_.front().request, std::exchange(skipped_count_, 0));
}

std::vector<SlowRequest> RecentSlowRequests::latest(base::Instant now) const {
  std::vector<SlowRequest> requests;
  for (const auto& [ended, request] : kept_) {
    if (now - ended > kept_for) break;
    requests.emplace_back(request).age_ms = (now - ended) / base::milliseconds(1);
  }
  return requests;
}

}  // namespace whitewater::status
