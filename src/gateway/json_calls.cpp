#include "gateway/json_calls.hpp"

#include "api/grpc_timeout.hpp"
#include "base/assert.hpp"
#include "gateway/client_presence.hpp"
#include "gateway/counted_outline.hpp"
#include "gateway/json_range.hpp"
#include "gateway/json_stream.hpp"

namespace whitewater::gateway {
namespace {

constexpr std::size_t outline_chunk_bytes_max = 64UL << 10;

template <class Response>
class OutlinedBody final : public net::HttpBody {
 public:
  explicit OutlinedBody(service::Reply<Response> reply) : reply_(std::move(reply)) {}

  net::Awaitable<void> write_to(net::HttpBodyWriter* writer) override {
    writer->on_request_released();
    const service::Reply<Response> reply = std::move(reply_);  // freed when it is counted no more
    CountedOutline source(api::json_outline(reply.header, reply.response), api::memory_bytes(reply.response),
                          writer->answers());
    co_await write_in_chunks(writer, &source, outline_chunk_bytes_max);
  }

 private:
  service::Reply<Response> reply_;
};

}  // namespace

service::Caller caller_of(const net::HttpHeaders& headers, std::shared_ptr<const net::Origin> origin) {
  const std::string_view token = headers.get("token");
  return {.origin = std::move(origin), .token = std::string(token.empty() ? headers.get("authorization") : token)};
}

template <class Service, class Request, class Response>
net::Awaitable<JsonAnswer> JsonCalls::call(Service* service, Method<Service, Request, Response> method,
                                           std::string_view rpc, std::string_view body, service::CallContext* context) {
  auto decoded = api::decode_body<Request>(body, message_bytes_max());
  context->clock.parsed = net::now();
  if (auto* refused = std::get_if<api::HttpAnswer>(&decoded)) co_return std::move(*refused);
  if constexpr (std::is_same_v<Request, api::AuthRequest>)
    std::get<Request>(decoded).method = *api::auth_method_of(rpc);
  metrics_.on_started(rpc);
  auto answer = co_await (service->*method)(std::get<Request>(std::move(decoded)), context);
  metrics_.on_answered(rpc, net::now() - context->clock.parsed);
  metrics_.on_handled(rpc, answer ? api::GrpcCode::ok : answer.error().code);
  if (!answer) co_return api::to_answer(answer.error());
  if constexpr (std::is_same_v<Response, service::RangeAnswer>) {
    if (answer->response.pairs) co_return to_stream_response(std::make_shared<JsonRange>(std::move(*answer)));
  }
  if constexpr (api::HasOutline<Response>) {
    if (api::memory_bytes(answer->response) > api::plain_response_bytes_max) {
      co_return to_stream_response(std::make_shared<OutlinedBody<Response>>(std::move(*answer)));
    }
  }
  co_return api::to_answer(api::encode_response(answer->header, answer->response));
}

net::Awaitable<JsonAnswer> JsonCalls::answer(const api::GatewayPath* path, const net::HttpRequest* request,
                                             service::CallContext* context) {
  using service::ClusterService;
  using service::ElectionService;
  using service::KvService;
  using service::LeaseService;
  using service::LockService;
  using service::MaintenanceService;
  const std::string_view body = request->body;
  switch (path->rpc) {
    case api::Rpc::range:
      return call(&services_.kv, &KvService::open_range, path->name, body, context);
    case api::Rpc::put:
      return call(&services_.kv, &KvService::put, path->name, body, context);
    case api::Rpc::delete_range:
      return call(&services_.kv, &KvService::delete_range, path->name, body, context);
    case api::Rpc::txn:
      return call(&services_.kv, &KvService::txn, path->name, body, context);
    case api::Rpc::compact:
      return call(&services_.kv, &KvService::compact, path->name, body, context);
    case api::Rpc::member_list:
      return call(&services_.cluster, &ClusterService::member_list, path->name, body, context);
    case api::Rpc::member_add:
      return call(&services_.cluster, &ClusterService::member_add, path->name, body, context);
    case api::Rpc::member_remove:
      // The only call whose work depends on how long its caller waits.
      if (const auto waits = api::parse_grpc_timeout(request->headers.get("Grpc-Timeout")); waits.count() > 0) {
        context->deadline = net::now() + waits;
      }
      return call(&services_.cluster, &ClusterService::member_remove, path->name, body, context);
    case api::Rpc::member_update:
      return call(&services_.cluster, &ClusterService::member_update, path->name, body, context);
    case api::Rpc::member_promote:
      return call(&services_.cluster, &ClusterService::member_promote, path->name, body, context);
    case api::Rpc::status:
      return call(&services_.maintenance, &MaintenanceService::status, path->name, body, context);
    case api::Rpc::alarm:
      return call(&services_.maintenance, &MaintenanceService::alarm, path->name, body, context);
    case api::Rpc::hash:
      return call(&services_.maintenance, &MaintenanceService::hash, path->name, body, context);
    case api::Rpc::hash_kv:
      return call(&services_.maintenance, &MaintenanceService::hash_kv, path->name, body, context);
    case api::Rpc::move_leader:
      return call(&services_.maintenance, &MaintenanceService::move_leader, path->name, body, context);
    case api::Rpc::defragment:
      return call(&services_.maintenance, &MaintenanceService::defragment, path->name, body, context);
    case api::Rpc::downgrade:
      return call(&services_.maintenance, &MaintenanceService::downgrade, path->name, body, context);
    case api::Rpc::lease_grant:
      return call(&services_.lease, &LeaseService::grant, path->name, body, context);
    case api::Rpc::lease_revoke:
      return call(&services_.lease, &LeaseService::revoke, path->name, body, context);
    case api::Rpc::lease_time_to_live:
      return call(&services_.lease, &LeaseService::time_to_live, path->name, body, context);
    case api::Rpc::lease_leases:
      return call(&services_.lease, &LeaseService::leases, path->name, body, context);
    // These two may wait for as long as another client likes.
    case api::Rpc::lock:
      return while_connected(request->connection, call(&services_.lock, &LockService::lock, path->name, body, context));
    case api::Rpc::campaign:
      return while_connected(request->connection,
                             call(&services_.election, &ElectionService::campaign, path->name, body, context));
    case api::Rpc::unlock:
      return call(&services_.lock, &LockService::unlock, path->name, body, context);
    case api::Rpc::proclaim:
      return call(&services_.election, &ElectionService::proclaim, path->name, body, context);
    case api::Rpc::leader:
      return call(&services_.election, &ElectionService::leader, path->name, body, context);
    case api::Rpc::resign:
      return call(&services_.election, &ElectionService::resign, path->name, body, context);
    case api::Rpc::auth: {
      auto answer = call(&services_.auth, &service::AuthService::call, path->name, body, context);
      // A login may wait long, and one whose client has given up must not delay the others.
      return path->name == service::login_rpc ? while_connected(request->connection, std::move(answer))
                                              : std::move(answer);
    }
    case api::Rpc::lease_keep_alive:
    case api::Rpc::observe:
    case api::Rpc::snapshot:
    case api::Rpc::watch:
      break;
  }
  WW_ASSERT_MSG(false, "open_stream takes the streams");
  return {};
}

template <class Service, class Request, class Response>
net::HttpResponse JsonCalls::open(Service& service, service::StreamMethod<Service, Request, Response> method,
                                  const api::GatewayPath& path, net::HttpRequest& request) {
  const auto call = std::make_shared<JsonStreamCall<Service, Request, Response>>(service, method, path.name,
                                                                                 std::move(request.body), metrics_);
  call->context.clock.received = request.received_at;
  call->context.caller = caller_of(request.headers, request.origin);
  call->context.requires_leader = request.headers.get("Grpc-Metadata-Hasleader") == "true";
  net::HttpResponse response = to_stream_response(call);
  response.is_endless = true;
  return response;
}

std::optional<net::HttpResponse> JsonCalls::open_stream(const api::GatewayPath& path, net::HttpRequest& request) {
  if (path.rpc == api::Rpc::watch) {
    return open(services_.watch, &service::WatchService::watch, path, request);
  }
  if (path.rpc == api::Rpc::lease_keep_alive) {
    return open(services_.lease, &service::LeaseService::keep_alive, path, request);
  }
  if (path.rpc == api::Rpc::observe) {
    return open(services_.election, &service::ElectionService::observe, path, request);
  }
  if (path.rpc == api::Rpc::snapshot) {
    return open(services_.backup, &service::BackupService::snapshot, path, request);
  }
  return std::nullopt;
}

}  // namespace whitewater::gateway
