// JsonCalls: etcd's API in JSON: a body becomes the request of one method of a service, and its answer a body. One of
// the codecs around the services; it knows messages and HTTP statuses, and neither the store nor a socket. Owned by the
// HttpGateway; reactor thread.
#pragma once

#include <variant>

#include "api/json_gateway.hpp"
#include "net/http/message.hpp"
#include "service/auth_service.hpp"
#include "service/backup_service.hpp"
#include "service/cluster_service.hpp"
#include "service/election_service.hpp"
#include "service/kv_service.hpp"
#include "service/lease_service.hpp"
#include "service/lock_service.hpp"
#include "service/maintenance_service.hpp"
#include "service/stream.hpp"
#include "service/watch_service.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::gateway {

struct Services {
  service::KvService& kv;
  service::ClusterService& cluster;
  service::MaintenanceService& maintenance;
  service::WatchService& watch;
  service::LeaseService& lease;
  service::LockService& lock;
  service::ElectionService& election;
  service::AuthService& auth;
  service::BackupService& backup;
  std::size_t message_bytes_max = api::message_bytes_max;  // of a request to any of them
};

// With the token of either field: gRPC's clients send "token", and those of HTTP "Authorization".
[[nodiscard]] service::Caller caller_of(const net::HttpHeaders& headers, std::shared_ptr<const net::Origin> origin);

// The second form is written in parts, as its client takes it.
using JsonAnswer = std::variant<api::HttpAnswer, net::HttpResponse>;

class JsonCalls {
 public:
  JsonCalls(Services services, status::ServerMetrics& metrics) : services_(services), metrics_(metrics) {}

  // `request` and `context` live until this returns.
  net::Awaitable<JsonAnswer> answer(const api::GatewayPath* path, const net::HttpRequest* request,
                                    service::CallContext* context);
  // A call in which either side sends many messages: its answer runs it. Nothing when `path` is none.
  [[nodiscard]] std::optional<net::HttpResponse> open_stream(const api::GatewayPath& path, net::HttpRequest& request);
  [[nodiscard]] std::size_t message_bytes_max() const { return services_.message_bytes_max; }

 private:
  template <class Service, class Request, class Response>
  using Method = net::Awaitable<service::Answer<Response>> (Service::*)(Request, service::CallContext*);

  template <class Service, class Request, class Response>
  net::Awaitable<JsonAnswer> call(Service* service, Method<Service, Request, Response> method, std::string_view rpc,
                                  std::string_view body, service::CallContext* context);
  template <class Service, class Request, class Response>
  [[nodiscard]] net::HttpResponse open(Service& service, service::StreamMethod<Service, Request, Response> method,
                                       const api::GatewayPath& path, net::HttpRequest& request);

  Services services_;
  status::ServerMetrics& metrics_;
};

}  // namespace whitewater::gateway
