// Cluster: the live Whitewater or etcd, over the JSON API, or by gRPC where only that works. It stays with the endpoint that has
// answered last, outlasts an election, and never mixes the answers of two clusters. Blocks the calling thread. A failure leaves as
// base::FatalError: a Refusal where the server has said no, else with the code `network`.
#pragma once

#include <memory>

#include "api/errors.hpp"
#include "api/proto/rpc.pb.h"
#include "client/call.hpp"
#include "undo/state.hpp"

namespace whitewater::undo {

struct Refusal : base::FatalError {
  explicit Refusal(const std::string& what) : FatalError(base::ExitCode::corrupt, what) {}

  [[nodiscard]] bool says(std::string_view words) const {
    return std::string_view(what()).find(words) != std::string_view::npos;
  }
  [[nodiscard]] bool is(api::Error error) const { return says(api::error_row(error).message); }
  // The request or its answer: fewer keys at a time may pass.
  [[nodiscard]] bool is_too_large() const;
};

// Requests may have this many operations, unless the members' --max-txn-ops is lower.
inline constexpr std::size_t txn_ops_default = 128;

// As the API writes a range.
template <class Request>
void set_range(Request& request, const KeyRange& range) {
  request.set_key(range.begin.empty() ? std::string(1, '\0') : range.begin);
  request.set_range_end(range.end.empty() ? std::string(1, '\0') : range.end);
}
[[noreturn]] void refuse_reading(const KeyRange& range);

class Cluster {
 public:
  // Asks each endpoint at most once in each protocol. The user must be allowed to read `probe_key`. `observer` outlives it.
  Cluster(client::Target target, std::string probe_key, const Observer& observer);

  [[nodiscard]] base::ClusterId id() const { return id_; }
  // When this object was made.
  [[nodiscard]] kv::Revision revision() const { return revision_; }
  [[nodiscard]] const Observer& observer() const { return observer_; }

  // No compaction has removed the state at this revision.
  [[nodiscard]] bool reaches(kv::Revision revision);
  // The oldest revision that it reaches.
  [[nodiscard]] kv::Revision history_start();
  // Zero: each answer is the newest. Valid while this object lives.
  [[nodiscard]] std::unique_ptr<State> state_at(kv::Revision revision);
  // Calls `visit` for each change of `span` within `ranges`, oldest first. It may pass other keys too, so the caller must filter.
  void read_changes(const std::vector<KeyRange>& ranges, Span span, const VisitChange& visit);
  // Returns true if read_changes() stopped because the server fell silent, without proof that it had sent every change.
  [[nodiscard]] bool has_guessed_an_end() const { return has_guessed_an_end_; }
  // Returns whether the server is not known to be Whitewater.
  [[nodiscard]] bool is_etcd();
  // Counts the writes that were sent again because no answer came. Their first attempt may still arrive.
  [[nodiscard]] std::uint64_t unanswered_writes() const { return unanswered_writes_; }

  // A write is sent again when its outcome is unknown, so it must be guarded.
  template <class Response>
  [[nodiscard]] Response ask(client::Method method, const client::Message& request) {
    return response_of<Response>(send(client::request_of(method, request)));
  }
  // Gets a page beside the API, such as /metrics, in one attempt. A port that speaks only gRPC has none.
  [[nodiscard]] client::Outcome get_page(const std::string& path) const;
  // After a pause. The next write first asks whether its endpoint still serves this cluster.
  void doubt_endpoint() { is_endpoint_checked_ = false; }

 private:
  using Attempt = std::function<client::Outcome(const client::Endpoint&)>;

  [[nodiscard]] std::string send(client::Request request);
  // Goes from endpoint to endpoint while the problem may pass, for the target's time-out.
  [[nodiscard]] std::string persist(const Attempt& attempt);
  [[nodiscard]] client::Outcome call_at(const client::Endpoint& endpoint, const client::Request& request) const;
  [[nodiscard]] client::Outcome check_endpoint(const client::Endpoint& endpoint);
  [[nodiscard]] client::Request probe_at(kv::Revision revision) const;
  void check_header(const etcdserverpb::ResponseHeader& header) const;

  template <class Response>
  [[nodiscard]] Response response_of(const std::string& body) const {
    std::optional<Response> response = client::answer_in<Response>(target_.endpoints[current_], body);
    if (!response || !response->has_header()) throw base::FatalError(base::ExitCode::failure, client::not_etcds_answer);
    check_header(response->header());
    return std::move(*response);
  }

  client::Target target_;
  std::string probe_key_;
  const Observer& observer_;
  std::size_t current_ = 0;  // of the endpoints
  bool is_endpoint_checked_ = false;
  bool has_guessed_an_end_ = false;
  std::uint64_t unanswered_writes_ = 0;
  std::optional<bool> is_etcd_;
  base::ClusterId id_;
  kv::Revision revision_ = 0;  // zero: no endpoint has answered yet
};

}  // namespace whitewater::undo
