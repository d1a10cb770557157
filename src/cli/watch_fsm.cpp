#include "cli/watch_fsm.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "client/messages.hpp"

namespace whitewater::cli {
namespace {

// The gRPC status codes after which the watch is retried at another member. They occur, for example, when a member has
// no leader or is shutting down.
constexpr std::uint64_t code_internal = 13;
constexpr std::uint64_t code_unavailable = 14;

// Returns `revision` + 1. It saturates instead of overflowing, because the number comes from the server.
std::int64_t next_revision(std::int64_t revision) {
  return revision < std::numeric_limits<std::int64_t>::max() ? revision + 1 : revision;
}

}  // namespace

client::Request WatchFsm::request(bool with_progress) const {
  etcdserverpb::WatchRequest message;
  etcdserverpb::WatchCreateRequest& create = *message.mutable_create_request();
  create.set_key(range_.key);
  create.set_range_end(range_.range_end);
  // A member answers a progress request only once its store has reached the watch's start revision. `range_.revision`
  // may not exist yet, so start one revision earlier if `with_progress` is set. on_response() drops the duplicate
  // events.
  create.set_start_revision(with_progress && range_.revision > 1 ? range_.revision - 1 : range_.revision);
  // Always request progress notifications. Without them, an idle watch would resume at an old revision that may have
  // been compacted.
  create.set_progress_notify(true);
  create.set_prev_kv(range_.prev_kv);
  client::Request request = request_of(client::reading("/etcdserverpb.Watch/Watch"), message);
  message.mutable_progress_request();
  if (with_progress) request.body += "\n" + client::json_of(message);
  return request;
}

WatchFsm::Step WatchFsm::on_line(unsigned status, std::string_view line) {
  if (status != 200) {
    client::ServerAnswer answer = client::judge_answer(false, status, line);
    const bool is_final = answer.meaning == client::AnswerMeaning::refused;
    return {is_final ? Next::finished : Next::resume, std::nullopt, std::move(answer.message)};
  }
  if (etcdserverpb::WatchResponse response; client::read_result(line, response))
    return on_response(std::move(response));
  const auto error = client::error_in(line);
  if (!error) return {Next::resume, std::nullopt, "the answer is no watch response"};
  const bool is_retryable = error->code == code_internal || error->code == code_unavailable;
  return {is_retryable ? Next::resume : Next::finished, std::nullopt, error->message};
}

WatchFsm::Step WatchFsm::on_response(etcdserverpb::WatchResponse response) {
  if (response.canceled()) {
    std::string reason = response.cancel_reason();
    if (const std::int64_t compacted = response.compact_revision(); compacted != 0) {
      reason = "etcdserver: mvcc: required revision has been compacted; the history begins at revision " +
               std::to_string(compacted);
    }
    return {Next::finished, std::move(response), std::move(reason)};
  }
  if (response.created()) {
    // Pin a watch that starts "now" to a concrete revision, so that it misses no events when it resumes at another
    // member.
    if (range_.revision == 0) range_.revision = next_revision(response.header().revision());
    return {};
  }
  if (is_progress(response)) {
    range_.revision = std::max(range_.revision, next_revision(response.header().revision()));
    const bool is_asked_for = response.watch_id() < 0;
    if (!is_asked_for && !range_.progress_notify) return {};
    return {Next::wait, std::move(response)};
  }
  auto& events = *response.mutable_events();
  const auto is_known = [&](const mvccpb::Event& event) { return event.kv().mod_revision() < range_.revision; };
  events.erase(std::remove_if(events.begin(), events.end(), is_known), events.end());
  if (events.empty()) return {};
  range_.revision = next_revision(events.rbegin()->kv().mod_revision());
  return {Next::wait, std::move(response)};
}

WatchRange watch_range_of(const std::string& key, bool is_prefix) {
  WatchRange range{key.empty() ? std::string(1, '\0') : key};
  if (is_prefix) range.range_end = client::prefix_range_end(range.key);
  return range;
}

bool is_progress(const etcdserverpb::WatchResponse& response) {
  return response.events().empty() && !response.created() && !response.canceled();
}

}  // namespace whitewater::cli
