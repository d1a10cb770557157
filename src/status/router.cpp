#include "status/router.hpp"

#include <charconv>
#include <optional>
#include <string>
#include <utility>

#include "api/method.hpp"
#include "api/restore_state.hpp"
#include "api/target.hpp"
#include "api/version.hpp"
#include "status/damage_reports.hpp"
#include "status/door.hpp"
#include "status/quotas.hpp"
#include "status/standby.hpp"
#include "ui/files.hpp"

namespace whitewater::status {
namespace {

constexpr std::uint64_t drain_timeout_ms_max = 600'000;
constexpr std::uint64_t members_wanted_max = 64;

// Parses the query parameter `wanted` into `number`, which stays unchanged if the query lacks that parameter. Returns
// an error response if the value is not a number from 1 to `max`.
std::optional<api::HttpAnswer> read_number(std::string_view query, std::string_view wanted, std::uint64_t max,
                                           std::uint64_t& number) {
  for (const auto& [name, value] : api::parse_query(query)) {
    if (name != wanted) continue;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
    if (error == std::errc{} && end == value.data() + value.size() && number != 0 && number <= max) continue;
    return api::to_answer(api::Status{api::GrpcCode::invalid_argument,
                                      std::string(wanted) + " is not a number from 1 to " + std::to_string(max)});
  }
  return std::nullopt;
}

Route drain_request(std::string_view query) {
  DrainRequest request;
  if (auto refusal = read_number(query, "timeout_ms", drain_timeout_ms_max, request.timeout_ms)) return *refusal;
  for (const auto& [name, value] : api::parse_query(query)) {
    if (name == "pass") request.pass = value;
  }
  return request;
}

Route restore_request(std::string_view method, std::string_view query) {
  if (method != "GET" && method != "POST") return api::method_not_allowed("GET, POST");
  RestoreRequest request{method == "POST"};
  if (auto refusal = read_number(query, "offset", UINT64_MAX, request.offset)) return *refusal;
  if (auto refusal = read_number(query, "founders", 1, request.asks_founders)) return *refusal;
  return request;
}

Route check_request(std::string_view method) {
  if (method != "GET" && method != "POST") return api::method_not_allowed("GET, POST");
  return CheckRequest{method == "POST"};
}

Route doctor_page(std::string_view query) {
  DoctorPage page;
  if (auto refusal = read_number(query, "members", members_wanted_max, page.members_wanted)) return *refusal;
  return page;
}

Route top_page(std::string_view method, std::string_view query) {
  if (method != "GET") return api::method_not_allowed();
  TopPage page;
  if (auto refusal = read_number(query, "rows", TopPage::rows_max, page.rows)) return *refusal;
  for (const auto& [name, value] : api::parse_query(query)) {
    if (name == "prefix") page.prefix = value;
  }
  return page;
}

Route quota_request(std::string_view method) {
  if (method != "GET" && method != "POST") return api::method_not_allowed("GET, POST");
  return QuotaRequest{method == "POST"};
}

Route standby_request(std::string_view method) {
  if (method != "GET" && method != "POST") return api::method_not_allowed("GET, POST");
  return method == "GET" ? Page(StandbyPage{}) : Page(StandbyRequest{});
}

}  // namespace

Route route(std::string_view method, std::string_view target, std::string_view whitewater_version) {
  // OPTIONS requests go to the API gateway, except for "OPTIONS /", which is HAProxy's default health check.
  const bool is_for_gateway = target.starts_with("/v3/") || (method == "OPTIONS" && target != "/");
  if (!is_for_gateway) {
    // HEAD is routed like GET. The HTTP server omits the body from the response.
    if (method == "HEAD") method = "GET";
    if (auto probe = parse_probe(method, target)) {
      if (auto* answer = std::get_if<api::HttpAnswer>(&*probe)) return std::move(*answer);
      return std::get<Probe>(std::move(*probe));
    }
    const auto parsed = api::parse_target(target);
    if (parsed && parsed->raw_path == parsed->path) {
      if (parsed->path == "/version") return api::answer_version(method, whitewater_version);
      if (parsed->path == "/metrics") return MetricsPage{};
      if (parsed->path == "/whitewater/members") {
        if (method != "GET") return api::method_not_allowed();
        return MemberTablePage{parsed->query == "self=1"};
      }
      if (parsed->path == "/whitewater/doctor") {
        if (method != "GET") return api::method_not_allowed();
        return doctor_page(parsed->query);
      }
      if (parsed->path == "/whitewater/membership") {
        if (method != "GET") return api::method_not_allowed();
        return MembershipPage{};
      }
      if (parsed->path == "/whitewater/overview") {
        if (method != "GET") return api::method_not_allowed();
        return OverviewPage{};
      }
      if (parsed->path == door_path) {
        if (method != "GET") return api::method_not_allowed();
        return DoorPage{};
      }
      if (parsed->path == status_path) {
        if (method != "GET") return api::method_not_allowed();
        return StatusPage{};
      }
      if (parsed->path == "/whitewater/login") {
        if (method != "POST") return api::method_not_allowed("POST");
        return ViewerLogin{};
      }
      if (auto file = ui::file_at(parsed->path)) return method == "GET" ? std::move(*file) : api::method_not_allowed();
      if (parsed->path == "/whitewater/peers/open" || parsed->path == "/whitewater/peers/close") {
        if (method != "POST") return api::method_not_allowed("POST");
        return ClosureRequest{parsed->path.ends_with("close")};
      }
      if (parsed->path == api::changes_path) {
        if (method != "POST") return api::method_not_allowed("POST");
        return ChangesRequest{};
      }
      if (parsed->path == check_path) return check_request(method);
      if (parsed->path == TopPage::path) return top_page(method, parsed->query);
      if (parsed->path == quotas_path) return quota_request(method);
      if (parsed->path == standby_path) return standby_request(method);
      if (parsed->path == api::restore_path) return restore_request(method, parsed->query);
      if (parsed->path == "/whitewater/drain") {
        if (method != "POST") return api::method_not_allowed("POST");
        return drain_request(parsed->query);
      }
    }
  }
  auto found = api::route_to_method(method, target);
  if (auto* answer = std::get_if<api::HttpAnswer>(&found)) return std::move(*answer);
  return std::get<const api::Method*>(found);
}

api::HttpAnswer answer_metrics(std::string exposition) {
  api::HttpAnswer answer;
  answer.content_type = api::content_type_metrics;
  answer.body = std::move(exposition);
  return answer;
}

api::HttpAnswer answer_json(std::string text) {
  api::HttpAnswer answer;
  answer.content_type = api::content_type_json;
  answer.body = std::move(text);
  return answer;
}

}  // namespace whitewater::status
