#include "gateway/http/gateway.hpp"

#include <fmt/format.h>

#include "gateway/context.hpp"
#include "gateway/http/client_presence.hpp"
#include "gateway/http/json_body.hpp"
#include "gateway/http/json_stream.hpp"
#include "net/refusals.hpp"
#include "service/call/stages.hpp"
#include "status/member_table.hpp"

namespace whitewater::gateway {
namespace {

// If a write request has this header field, the response contains a Server-Timing field with the duration of each
// processing stage.
constexpr std::string_view timing_field = "whitewater-timing";

double milliseconds_of(base::Duration duration) { return static_cast<double>(duration.count()) * 1e-6; }

net::HttpResponse to_response(api::HttpAnswer answer) {
  net::HttpResponse response;
  response.status = static_cast<unsigned>(answer.status);
  response.content_type = std::string(answer.content_type);
  response.body = std::move(answer.body);
  for (api::HttpHeader& header : answer.headers) response.headers.emplace_back(header.name, std::move(header.value));
  return response;
}

void allow_other_origins(net::HttpResponse& response) {
  for (const api::HttpHeader& field : api::cors_headers()) response.headers.emplace_back(field.name, field.value);
}

std::string server_timing(const service::StageClock& clock, base::Instant answered) {
  const service::StageDurations stages = service::stages_of_write(clock, *clock.logged, answered);
  std::string text;
  for (std::size_t i = 0; i < stages.size(); ++i) {
    const std::optional<base::Duration>& time = stages.at(i);
    text +=
        fmt::format("{};dur={:.4f}, ", describe(static_cast<status::Stage>(i)), time ? milliseconds_of(*time) : -1.0);
  }
  return text + fmt::format("total;dur={:.4f}", milliseconds_of(answered - clock.received));
}

}  // namespace

net::Awaitable<net::HttpResponse> HttpGateway::handle(net::HttpRequest request) {
  if (request.is_body_too_large) {
    ++net::count_of(net::RefusalKind::request_too_large);
    const std::size_t limit = options_.message_bytes_max;
    const std::size_t size_bytes = request.content_length.value_or(api::http_body_bytes_for(limit));
    co_return to_response(api::to_answer(api::refuse_too_large(size_bytes, limit)));
  }
  status::Route route = status::route(request.method, request.target, options_.version);
  if (!serves(route, request)) {
    ++net::count_of(net::RefusalKind::request_not_served);
    co_return to_response(api::to_answer(api::Status{api::GrpcCode::not_found, "not served at this address"}));
  }
  service::CallContext context = context_of(request.headers, request.origin);
  context.clock.received = request.received_at;
  net::HttpResponse response;
  if (auto* answer = std::get_if<api::HttpAnswer>(&route)) {
    response = to_response(std::move(*answer));
    if (response.status >= 400) ++net::count_of(net::RefusalKind::request_not_served);
  } else if (auto* page = std::get_if<status::Page>(&route)) {
    if (auto* table = std::get_if<status::MemberTablePage>(page))
      table->has_stats = request.headers.contains(status::stats_field);
    if (auto* top = std::get_if<status::TopPage>(page)) top->may_name_keys = serves_keys(request);
    // A 503 from a health probe is a regular response, and is not counted as a refusal.
    const bool is_probe = std::holds_alternative<status::Probe>(*page);
    response = to_response(co_await services_.page(
        {std::move(*page), std::string(request.path()), std::move(request.body), request.is_local}, &context));
    if (response.status >= 400 && !is_probe) ++net::count_of(net::RefusalKind::request_page);
  } else if (const api::Method* method = std::get<const api::Method*>(route); method->gives_stream) {
    response = open_json_stream(services_, events_, *method, std::move(request.body), std::move(context));
  } else if (auto decoded = api::decode_json_request(*method, request.body, options_.message_bytes_max); !decoded) {
    services_.note_refusal(*method, decoded.error().code);
    response = to_response(api::to_answer(decoded.error()));
  } else {
    // Free the raw body now that it is decoded. The body's size still counts against the server's memory budget until
    // the response is sent. That amount now stands in for the memory of the decoded request.
    context.request_bytes = std::exchange(request.body, {}).size();
    const bool only_reads = std::holds_alternative<kv::RangeRequest>(*decoded);
    auto outcome = co_await await_while_connected(services_.open(*method, *decoded, context), request.connection,
                                                  &watchdog_, only_reads);
    service::read_pairs(outcome);
    response = outcome ? json_response(*method, std::move(*outcome)) : to_response(api::to_answer(outcome.error()));
    if (context.clock.logged && request.headers.contains(timing_field)) {
      response.headers.emplace_back("Server-Timing", server_timing(context.clock, net::now()));
    }
  }
  allow_other_origins(response);
  co_return response;
}

bool HttpGateway::serves(const status::Route& route, const net::HttpRequest& request) const {
  if (request.origin && request.origin->is_grpc_only) return false;
  const bool is_api =
      std::holds_alternative<const api::Method*>(route) ||
      status::leads_to<status::ChangesRequest, status::RestoreRequest, status::QuotaRequest, status::StandbyRequest>(
          route);
  return !is_api || serves_keys(request);
}

bool HttpGateway::serves_keys(const net::HttpRequest& request) const {
  return options_.serves_api && !request.is_local;
}

}  // namespace whitewater::gateway
