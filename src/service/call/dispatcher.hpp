// Dispatcher: what holds for every call, whatever its method and protocol: its deadline, "hasleader", a borrowed
// certificate, its client, a sickness, a restart, status::calls::any, and the metrics. Then it calls the method's handler.
// Owned by Services; the replica's thread.
#pragma once

#include <functional>
#include <variant>
#include <vector>

#include "service/call/boundary.hpp"
#include "service/call/client_meter.hpp"
#include "service/call/diversion.hpp"
#include "service/call/slow_log.hpp"
#include "service/host.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

using UnaryHandler = std::function<std::unique_ptr<PendingCall>(const api::Method&, api::Request&, CallContext&)>;
using StreamHandler = std::function<net::Awaitable<StreamEnd>(const api::Method*, ClientStream*, CallContext*)>;
using PageHandler = std::function<net::Awaitable<api::HttpAnswer>(PageRequest, CallContext*)>;

// One method of src/api/proto, and the function that serves it. handlers.hpp makes rows.
struct Row {
  std::string_view method;
  std::variant<UnaryHandler, StreamHandler> handler;
};

class Dispatcher final : public Boundary {
 public:
  // The references outlive it. A method without a row is refused as unimplemented.
  Dispatcher(net::Executor replica_thread, std::vector<Row> rows, PageHandler pages, Host& host,
             status::ServerMetrics& metrics, ClientMeter& clients, Diversion& diversion, SlowLog& slow_log);

  [[nodiscard]] std::unique_ptr<PendingCall> open(const api::Method& method, api::Request& request,
                                                  CallContext& context) override;
  net::Awaitable<StreamEnd> stream(const api::Method* method, ClientStream* client, CallContext* context) override;
  net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context) override;
  void note_refusal(const api::Method& method, api::GrpcCode code) override;

 private:
  [[nodiscard]] std::unique_ptr<PendingCall> serve(const api::Method& method, api::Request& request,
                                                   CallContext& context);
  net::Awaitable<OutcomeOrRefusal> serve_after_restart(const api::Method* method, api::Request* request,
                                                       CallContext* context);
  [[nodiscard]] bool lacks_wanted_leader(const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const CallContext& context);
  // Asked immediately before a handler runs, because the state may change while a call waits for a restart.
  [[nodiscard]] std::optional<api::Status> refusal_by_state(const api::Method& method);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, CallContext& context);

  net::Executor replica_thread_;
  std::vector<Row> rows_;  // by api::Method::index
  PageHandler pages_;
  Host& host_;
  status::ServerMetrics& metrics_;
  ClientMeter& clients_;
  Diversion& diversion_;
  SlowLog& slow_log_;
};

}  // namespace whitewater::service
