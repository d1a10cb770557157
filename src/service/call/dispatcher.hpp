// Dispatcher: what holds for every call, whatever its method and protocol: its deadline, "hasleader", a borrowed
// certificate, and the metrics. Then it calls the method's handler. Owned by Services; reactor thread.
#pragma once

#include <functional>
#include <variant>
#include <vector>

#include "service/call/boundary.hpp"
#include "service/host.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

using UnaryHandler = std::function<net::Awaitable<OutcomeOrRefusal>(const api::Method*, api::Request*, CallContext*)>;
using StreamHandler = std::function<net::Awaitable<StreamEnd>(const api::Method*, ClientStream*, CallContext*)>;
using PageHandler = std::function<net::Awaitable<api::HttpAnswer>(PageRequest, CallContext*)>;

// One method of src/api/proto, and the function that serves it. handlers.hpp makes rows.
struct Row {
  std::string_view method;
  std::variant<UnaryHandler, StreamHandler> handler;
};

class KvService;

// Counts a call however it ends. One that is cancelled ends by an exception.
class CountedCall {
 public:
  CountedCall(status::ServerMetrics& metrics, const api::Method& method) : metrics_(metrics), method_(method) {
    metrics_.on_started(method_);
  }
  // Also counts it for its client.
  CountedCall(status::ServerMetrics& metrics, const api::Method& method, const Caller& caller)
      : CountedCall(metrics, method) {
    if (caller.origin) metrics_.on_called_by(method_, caller.origin->address);
  }
  ~CountedCall() { metrics_.on_handled(method_, code); }
  CountedCall(const CountedCall&) = delete;
  CountedCall& operator=(const CountedCall&) = delete;

  api::GrpcCode code = api::GrpcCode::canceled;

 private:
  status::ServerMetrics& metrics_;
  const api::Method& method_;
};

class Dispatcher final : public Boundary {
 public:
  // `kv`, `host` and `metrics` outlive it. A method without a row is refused as unimplemented.
  Dispatcher(std::vector<Row> rows, PageHandler pages, KvService& kv, Host& host, status::ServerMetrics& metrics);

  [[nodiscard]] std::unique_ptr<PendingCall> open(const api::Method& method, api::Request& request,
                                                  CallContext& context, PendingCall::Listener& listener) override;
  net::Awaitable<StreamEnd> stream(const api::Method* method, ClientStream* client, CallContext* context) override;
  net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context) override;
  void note_refusal(const api::Method& method, api::GrpcCode code) override;

 private:
  friend class UnaryCall;

  [[nodiscard]] bool lacks_wanted_leader(const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const CallContext& context);

  std::vector<Row> rows_;  // by api::Method::index
  PageHandler pages_;
  KvService& kv_;  // for direct calls
  Host& host_;
  status::ServerMetrics& metrics_;
};

}  // namespace whitewater::service
