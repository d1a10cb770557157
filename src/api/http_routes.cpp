#include "api/http_routes.hpp"

#include <algorithm>

#include "api/target.hpp"

namespace whitewater::api {
namespace {

HttpAnswer plain_text(int status, std::string body) {
  HttpAnswer answer;
  answer.status = status;
  answer.body = std::move(body);
  return answer;
}

HttpAnswer not_found_outside_gateway() {
  HttpAnswer answer = plain_text(404, "404 page not found\n");
  answer.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return answer;
}

HttpAnswer options_answer() {
  HttpAnswer answer;
  answer.content_type = {};
  return answer;
}

std::string escape_html(std::string_view text) {
  std::string out;
  for (const char c : text) {
    switch (c) {
      case '&':
        out += "&amp;";
        break;
      case '<':
        out += "&lt;";
        break;
      case '>':
        out += "&gt;";
        break;
      case '"':
        out += "&#34;";
        break;
      case '\'':
        out += "&#39;";
        break;
      default:
        out += c;
    }
  }
  return out;
}

// Returns a redirect to `path`. As with Go's router, GET and HEAD get a page with a link, and other methods get only
// the Location header.
HttpAnswer redirect(std::string_view method, std::string path, const Target& target) {
  if (target.has_query) {
    path += '?';
    path += target.query;
  }
  HttpAnswer answer;
  answer.status = 307;
  answer.content_type = {};
  if (method == "GET" || method == "HEAD") {
    answer.content_type = content_type_html;
    answer.body = "<a href=\"" + escape_html(path) + "\">Temporary Redirect</a>.\n\n";
  }
  answer.headers.push_back({"Location", std::move(path)});
  return answer;
}

constexpr std::string_view gateway_prefix = "/v3/";
constexpr std::string_view beta_prefix = "/v3beta/";

}  // namespace

Status refuse_unserved(std::string_view rpc) {
  const auto slash = rpc.rfind('/');
  const std::string_view service = rpc.substr(std::min<std::size_t>(1, rpc.size()), slash == 0 ? 0 : slash - 1);
  for (const Method& served : methods()) {
    if (!served.name.starts_with(rpc.substr(0, slash + 1)) || service.empty() || slash == rpc.npos) continue;
    return {GrpcCode::unimplemented,
            "unknown method " + std::string(rpc.substr(slash + 1)) + " for service " + std::string(service)};
  }
  return {GrpcCode::unimplemented, "unknown service " + std::string(service)};
}

MethodOrAnswer route_to_method(std::string_view method, std::string_view target) {
  // As a fast path, look up the target without parsing it. This finds the exact paths that well-behaved clients use.
  if (method == "POST") {
    if (const Method* found = find_method_at(target)) return found;
  }
  if (method == "OPTIONS") return options_answer();
  auto parsed = parse_target(target);
  if (!parsed) return plain_text(400, "400 Bad Request");
  if (parsed->path.starts_with(beta_prefix)) {
    parsed->path.replace(0, beta_prefix.size(), gateway_prefix);
    if (parsed->raw_path.starts_with(beta_prefix)) parsed->raw_path.replace(0, beta_prefix.size(), gateway_prefix);
  }
  if (method != "CONNECT") {
    std::string clean = clean_path(parsed->raw_path);
    if (clean == "/v3") clean += '/';
    if (clean != parsed->raw_path) return redirect(method, std::move(clean), *parsed);
  }
  if (!parsed->path.starts_with(gateway_prefix)) return not_found_outside_gateway();
  const Method* found = find_method_at(parsed->path);
  if (found == nullptr) return to_answer(Status{GrpcCode::not_found, "Not Found"});
  if (method != "POST") return to_answer(Status{GrpcCode::unimplemented, "Method Not Allowed"});
  return found;
}

}  // namespace whitewater::api
