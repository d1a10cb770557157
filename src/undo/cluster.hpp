// Cluster is a client for a live Whitewater or etcd cluster. It uses the JSON API, or gRPC if only that works. It keeps
// using the endpoint that responded last, retries through a leader election, and never mixes responses from two
// clusters. Its methods block the calling thread. They throw a Refusal if the server rejected the request, and a
// base::FatalError with the code `network` if it is unreachable.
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
  // Returns true if the request or its response exceeded a size limit. A retry with fewer keys may succeed.
  [[nodiscard]] bool is_too_large() const;
};

// The number of operations that a transaction may have, unless the members' --max-txn-ops is set lower.
inline constexpr std::size_t txn_ops_default = 128;

// Sets the request's key and range_end from `range`. etcd's API encodes an unbounded side as a single zero byte.
template <class Request>
void set_range(Request& request, const KeyRange& range) {
  request.set_key(range.begin.empty() ? std::string(1, '\0') : range.begin);
  request.set_range_end(range.end.empty() ? std::string(1, '\0') : range.end);
}
[[noreturn]] void refuse_reading(const KeyRange& range);

class Cluster {
 public:
  // Connects to the cluster, trying each endpoint at most once per protocol. The user must have permission to read
  // `probe_key`. `observer` must outlive this object.
  Cluster(client::Target target, std::string probe_key, const Observer& observer);

  [[nodiscard]] base::ClusterId id() const { return id_; }
  // Returns the cluster's revision at the time when this object was constructed.
  [[nodiscard]] kv::Revision revision() const { return revision_; }
  [[nodiscard]] const Observer& observer() const { return observer_; }

  // Returns true if `revision` can still be read, because it has not been compacted.
  [[nodiscard]] bool reaches(kv::Revision revision);
  // Returns the oldest revision that has not been compacted.
  [[nodiscard]] kv::Revision history_start();
  // Returns the state of the keys at `revision`. With revision 0, each read sees the latest data. The result must not
  // outlive this object.
  [[nodiscard]] std::unique_ptr<State> state_at(kv::Revision revision);
  // Calls `visit` for each change in `span` to a key within `ranges`, oldest first. It may also visit other keys, so
  // the caller must filter them.
  void read_changes(const std::vector<KeyRange>& ranges, Span span, const VisitChange& visit);
  // Returns true if read_changes() may have missed changes. That function reads the history through a watch. If it
  // cannot confirm that the watch has caught up, it assumes so after a period without events.
  [[nodiscard]] bool has_guessed_an_end() const { return has_guessed_an_end_; }
  // Returns true if the server is assumed to be etcd, because its /version page does not identify it as Whitewater.
  [[nodiscard]] bool is_etcd();
  // Returns the number of write attempts that got no response and were retried. Such an attempt may still take effect
  // later.
  [[nodiscard]] std::uint64_t unanswered_writes() const { return unanswered_writes_; }

  // Sends a request and returns its response. A write is retried if its outcome is unknown, so it must have compare
  // conditions that make a duplicate harmless.
  template <class Response>
  [[nodiscard]] Response ask(client::Method method, const client::Message& request) {
    return response_of<Response>(send(client::request_of(method, request)));
  }
  // Fetches an HTTP page outside the API, such as /metrics, without retrying. This fails on a port that serves only
  // gRPC.
  [[nodiscard]] client::Outcome get_page(const std::string& path) const;
  // Makes the next write first verify that its endpoint still serves the same cluster. Call this after an idle period.
  void doubt_endpoint() { is_endpoint_checked_ = false; }

 private:
  using Attempt = std::function<client::Outcome(const client::Endpoint&)>;

  [[nodiscard]] std::string send(client::Request request);
  // Runs `attempt` against one endpoint after another for as long as the error is retryable, up to the target's
  // timeout. Returns the body of the response.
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
  std::size_t current_ = 0;  // The index of the current endpoint in `target_.endpoints`.
  bool is_endpoint_checked_ = false;
  bool has_guessed_an_end_ = false;
  std::uint64_t unanswered_writes_ = 0;
  std::optional<bool> is_etcd_;
  base::ClusterId id_;
  kv::Revision revision_ = 0;  // The cluster's revision at the first response, or zero until an endpoint has responded.
};

}  // namespace whitewater::undo
