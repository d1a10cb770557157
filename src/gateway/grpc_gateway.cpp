#include "gateway/grpc_gateway.hpp"

#include <array>
#include <unordered_map>

#include "gateway/counted_outline.hpp"
#include "gateway/grpc_call.hpp"
#include "gateway/grpc_messages.hpp"
#include "gateway/grpc_range.hpp"
#include "gateway/grpc_reflection.hpp"
#include "gateway/grpc_stream.hpp"
#include "gateway/long_messages.hpp"
#include "gateway/stages.hpp"

namespace whitewater::gateway {

using api::GrpcCode;

// One function for each method of a service.
struct GrpcMethods {
  using Serve = net::Awaitable<api::Status> (*)(GrpcGateway* gateway, GrpcCall* call, std::string_view rpc);

  template <class Service>
  static Service& service_of(GrpcGateway& gateway) {
    if constexpr (std::is_same_v<Service, service::KvService>) return gateway.services_.kv;
    if constexpr (std::is_same_v<Service, service::ClusterService>) return gateway.services_.cluster;
    if constexpr (std::is_same_v<Service, service::MaintenanceService>) return gateway.services_.maintenance;
    if constexpr (std::is_same_v<Service, service::WatchService>) return gateway.services_.watch;
    if constexpr (std::is_same_v<Service, service::LeaseService>) return gateway.services_.lease;
    if constexpr (std::is_same_v<Service, service::LockService>) return gateway.services_.lock;
    if constexpr (std::is_same_v<Service, service::ElectionService>) return gateway.services_.election;
    if constexpr (std::is_same_v<Service, service::AuthService>) return gateway.services_.auth;
    if constexpr (std::is_same_v<Service, service::BackupService>) return gateway.services_.backup;
  }

  // What refuses the message, if it holds no request.
  template <class Request>
  static std::optional<api::Status> decode(const GrpcCall::Message& message, std::string_view rpc, Request& request) {
    if (!message) return message.error();
    if (!*message) return api::Status{GrpcCode::internal, "the request holds no message"};
    if constexpr (std::is_same_v<Request, api::AuthRequest>) request.method = *api::auth_method_of(rpc);
    if (std::is_same_v<Request, kv::TxnRequest> && has_too_many_operations(**message)) {
      return api::to_status(api::Error::too_many_operations);
    }
    if (decode_message(**message, request)) return std::nullopt;
    return api::Status{GrpcCode::internal, "grpc: error unmarshalling request: this is no " + std::string(rpc)};
  }

  static void note_answer(GrpcGateway& gateway, std::string_view rpc, const service::StageClock& clock) {
    const base::Instant answered = net::now();
    gateway.metrics_.on_answered(rpc, answered - clock.parsed);
    if (clock.logged) record_stages(gateway.metrics_, clock, answered);
  }

  template <class Response>
  static api::Status respond(GrpcCall& call, service::Answer<Response>& answer) {
    if (!answer) return answer.error();
    std::string out = GrpcCall::begin_message();
    append_message(answer->header, std::move(answer->response), out);
    call.write(std::move(out));
    return {};
  }

  template <class Response>
  static net::Awaitable<api::Status> respond_by_outline(GrpcCall* call, const service::Reply<Response>* reply) {
    Sized<api::Outline> message = protobuf_outline(reply->header, reply->response);
    CountedOutline source(std::move(message.encoder), api::memory_bytes(reply->response), call->stream().answers());
    call->begin_long_message(message.size_bytes);
    call->stream().set_urgency(net::Http2Urgency::bulk);
    co_await call->stream().write_from(&source);
    co_return api::Status{};
  }

  // Whatever needs no wait is in functions of their own: the frame of this coroutine has to stay below 1032 bytes. The
  // C library keeps no freed block at hand that is larger, and a request would take three times as long to allocate.
  template <class Service, class Request, class Response,
            net::Awaitable<service::Answer<Response>> (Service::*method)(Request, service::CallContext*)>
  static net::Awaitable<api::Status> serve(GrpcGateway* gateway, GrpcCall* call, std::string_view rpc) {
    Request request;
    {
      std::optional<GrpcCall::Message> message = call->read_arrived();
      if (!message) message.emplace(co_await call->read());
      if (auto refused = decode(*message, rpc, request)) co_return std::move(*refused);
    }
    service::CallContext context;
    context.clock.received = call->stream().received_at();
    context.clock.parsed = net::now();
    context.deadline = call->deadline();
    context.caller = caller_of(call->stream().headers(), call->stream().origin());
    auto answer = co_await (service_of<Service>(*gateway).*method)(std::move(request), &context);
    note_answer(*gateway, rpc, context.clock);
    if constexpr (std::is_same_v<Response, service::RangeAnswer>) {
      if (answer && answer->response.pairs) co_return co_await write_long_range(call, std::move(*answer));
    }
    if constexpr (api::HasOutline<Response>) {
      if (answer && api::memory_bytes(answer->response) > api::plain_response_bytes_max) {
        co_return co_await respond_by_outline(call, &*answer);
      }
    }
    co_return respond(*call, answer);
  }

  template <class Service, class Request, class Response, service::StreamMethod<Service, Request, Response> method>
  static net::Awaitable<api::Status> serve_stream(GrpcGateway* gateway, GrpcCall* call, std::string_view /*rpc*/) {
    call->stream().set_endless();
    if (!call->stream().is_admitted()) co_return api::to_status(api::Error::too_many_requests);
    // Some clients wait for the answer's head before they send their first message.
    call->accept();
    call->stream().set_urgency(net::Http2Urgency::event);
    GrpcStream<Request, Response> stream(*call);
    service::CallContext context;
    context.clock.received = context.clock.parsed = net::now();
    context.deadline = call->deadline();
    context.caller = caller_of(call->stream().headers(), call->stream().origin());
    context.requires_leader = call->stream().headers().get("hasleader") == "true";
    const service::StreamEnd end = co_await (service_of<Service>(*gateway).*method)(&stream, &context);
    co_return end ? api::Status{} : end.error();
  }

  // Deduces everything from the method alone.
  template <auto method>
  struct Of;
  template <class Service, class Request, class Response,
            net::Awaitable<service::Answer<Response>> (Service::*method)(Request, service::CallContext*)>
  struct Of<method> {
    static constexpr Serve serve = GrpcMethods::serve<Service, Request, Response, method>;
  };
  template <class Service, class Request, class Response, service::StreamMethod<Service, Request, Response> method>
  struct Of<method> {
    static constexpr Serve serve = GrpcMethods::serve_stream<Service, Request, Response, method>;
  };

  static Serve find(std::string_view name) {
    using service::ClusterService;
    using service::ElectionService;
    using service::KvService;
    using service::LeaseService;
    using service::LockService;
    using service::MaintenanceService;
    static const std::unordered_map<std::string_view, Serve> methods{
        {"/etcdserverpb.KV/Range", Of<&KvService::open_range>::serve},
        {"/etcdserverpb.KV/RangeStream", Of<&KvService::range_stream>::serve},
        {"/etcdserverpb.KV/Put", Of<&KvService::put>::serve},
        {"/etcdserverpb.KV/DeleteRange", Of<&KvService::delete_range>::serve},
        {"/etcdserverpb.KV/Txn", Of<&KvService::txn>::serve},
        {"/etcdserverpb.KV/Compact", Of<&KvService::compact>::serve},
        {"/etcdserverpb.Cluster/MemberList", Of<&ClusterService::member_list>::serve},
        {"/etcdserverpb.Cluster/MemberAdd", Of<&ClusterService::member_add>::serve},
        {"/etcdserverpb.Cluster/MemberRemove", Of<&ClusterService::member_remove>::serve},
        {"/etcdserverpb.Cluster/MemberUpdate", Of<&ClusterService::member_update>::serve},
        {"/etcdserverpb.Cluster/MemberPromote", Of<&ClusterService::member_promote>::serve},
        {"/etcdserverpb.Maintenance/Status", Of<&MaintenanceService::status>::serve},
        {"/etcdserverpb.Maintenance/Alarm", Of<&MaintenanceService::alarm>::serve},
        {"/etcdserverpb.Maintenance/Hash", Of<&MaintenanceService::hash>::serve},
        {"/etcdserverpb.Maintenance/HashKV", Of<&MaintenanceService::hash_kv>::serve},
        {"/etcdserverpb.Maintenance/Snapshot", Of<&service::BackupService::snapshot>::serve},
        {"/etcdserverpb.Maintenance/MoveLeader", Of<&MaintenanceService::move_leader>::serve},
        {"/etcdserverpb.Maintenance/Defragment", Of<&MaintenanceService::defragment>::serve},
        {"/etcdserverpb.Maintenance/Downgrade", Of<&MaintenanceService::downgrade>::serve},
        {"/etcdserverpb.Watch/Watch", Of<&service::WatchService::watch>::serve},
        {"/etcdserverpb.Lease/LeaseGrant", Of<&LeaseService::grant>::serve},
        {"/etcdserverpb.Lease/LeaseRevoke", Of<&LeaseService::revoke>::serve},
        {"/etcdserverpb.Lease/LeaseKeepAlive", Of<&LeaseService::keep_alive>::serve},
        {"/etcdserverpb.Lease/LeaseTimeToLive", Of<&LeaseService::time_to_live>::serve},
        {"/etcdserverpb.Lease/LeaseLeases", Of<&LeaseService::leases>::serve},
        {"/v3lockpb.Lock/Lock", Of<&LockService::lock>::serve},
        {"/v3lockpb.Lock/Unlock", Of<&LockService::unlock>::serve},
        {"/v3electionpb.Election/Campaign", Of<&ElectionService::campaign>::serve},
        {"/v3electionpb.Election/Proclaim", Of<&ElectionService::proclaim>::serve},
        {"/v3electionpb.Election/Leader", Of<&ElectionService::leader>::serve},
        {"/v3electionpb.Election/Observe", Of<&ElectionService::observe>::serve},
        {"/v3electionpb.Election/Resign", Of<&ElectionService::resign>::serve},
    };
    const auto found = methods.find(name);
    if (found != methods.end()) return found->second;
    return api::auth_method_of(name) ? Of<&service::AuthService::call>::serve : nullptr;
  }
};

namespace {

bool is_grpc(std::string_view content_type) {
  constexpr std::string_view grpc = "application/grpc";
  if (!content_type.starts_with(grpc)) return false;
  const std::string_view rest = content_type.substr(grpc.size());
  return rest.empty() || rest.starts_with(';') || rest == "+proto" || rest.starts_with("+proto;");
}

void refuse_http(net::Http2Stream& stream, std::string_view status) {
  const std::array<net::Http2Field, 1> fields{{{":status", status}}};
  stream.end(fields);
}

// A client that asks for a leader does not want to wait for one.
bool lacks_wanted_leader(const net::Http2Stream& stream, service::Host& host) {
  if (stream.headers().get("hasleader") != "true") return false;
  const service::ReplicaAccess* replica = host.replica();
  return replica == nullptr || replica->node().leader().is_zero();
}

}  // namespace

GrpcGateway::GrpcGateway(Services services, service::Host& host, OperatorView& view, status::ServerMetrics& metrics,
                         net::Watchdog& watchdog, net::MemoryShare& bodies, net::Http2Handler* others)
    : services_(services),
      host_(host),
      health_(view),
      metrics_(metrics),
      watchdog_(watchdog),
      bodies_(bodies),
      others_(others) {
  silence_protobuf();
}

net::Awaitable<void> GrpcGateway::serve(net::Http2Stream* stream) {
  const bool is_other = others_ != nullptr && !stream->headers().get("content-type").starts_with("application/grpc");
  return is_other ? others_->serve(stream) : serve_call(stream);
}

net::Awaitable<void> GrpcGateway::serve_call(net::Http2Stream* stream) {
  if (stream->method() != "POST") co_return refuse_http(*stream, "405");
  if (!is_grpc(stream->headers().get("content-type"))) co_return refuse_http(*stream, "415");
  GrpcCall call(*stream, watchdog_, bodies_, services_.message_bytes_max);
  const std::string_view rpc = stream->path();
  const GrpcMethods::Serve method = GrpcMethods::find(rpc);
  if (method == nullptr) {
    if (!stream->is_admitted()) co_return call.end(api::to_status(api::Error::too_many_requests));
    if (GrpcHealth::serves(rpc)) co_return call.end(co_await health_.serve(&call));
    if (GrpcReflection::serves(rpc)) co_return call.end(co_await GrpcReflection::serve(&call));
    co_return call.end(api::refuse_unserved(rpc));
  }
  struct Handled {
    status::ServerMetrics& metrics;
    std::string_view rpc;
    GrpcCode code = GrpcCode::canceled;
    ~Handled() { metrics.on_handled(rpc, code); }
  } handled{metrics_, rpc};
  metrics_.on_started(rpc);
  api::Status status;
  if (!stream->is_admitted()) {
    status = api::to_status(api::Error::too_many_requests);
    if (rpc == service::login_rpc) status = service::to_be_repeated(std::move(status));
  } else if (lacks_wanted_leader(*stream, host_)) {
    status = api::to_status(api::Error::no_leader);
  } else {
    status = co_await method(this, &call, rpc);
  }
  handled.code = status.code;
  if (!stream->has_ended()) call.end(status);
}

}  // namespace whitewater::gateway
