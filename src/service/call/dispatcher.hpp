// Dispatcher does the work that is common to all calls, whatever their method and protocol, and then calls the method's
// handler. It enforces the deadline and the "hasleader" metadata, identifies the client, and updates the metrics. It
// also guards against cross-site request forgery, in which a foreign web page makes a browser send a request with the
// browser's client certificate.
//
// While this member is slow or partitioned, the Dispatcher refuses calls so that clients retry them at other members.
// It delays calls during a restart. If this member's data turns out to belong to the wrong cluster, it refuses all
// calls except an operator's. The class Services owns this object, and it runs on the replica's thread.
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

// An entry of the dispatch table: one method of src/api/proto and its handler. Use the functions in handlers.hpp to
// create rows.
struct Row {
  std::string_view method;
  std::variant<UnaryHandler, StreamHandler> handler;
};

class Dispatcher final : public Boundary {
 public:
  // All reference arguments must outlive the dispatcher. A method that has no entry in `rows` is refused as
  // unimplemented.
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
  // Returns an error if the member's current state does not allow `method`. It is called immediately before a handler
  // runs, because the state may change while a call waits for the member to finish restarting.
  [[nodiscard]] std::optional<api::Status> refusal_by_state(const api::Method& method);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, CallContext& context);

  net::Executor replica_thread_;
  std::vector<Row> rows_;  // The dispatch table, indexed by api::Method::index.
  PageHandler pages_;
  Host& host_;
  status::ServerMetrics& metrics_;
  ClientMeter& clients_;
  Diversion& diversion_;
  SlowLog& slow_log_;
};

}  // namespace whitewater::service
