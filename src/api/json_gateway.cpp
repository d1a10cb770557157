#include "api/json_gateway.hpp"

#include "api/message_size.hpp"
#include "api/request_reader.hpp"
#include "api/target.hpp"
#include "base/assert.hpp"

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

// As Go's router does: GET and HEAD get a page with a link, other methods the header alone.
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

HttpAnswer message_too_large(std::size_t size_bytes, std::size_t bytes_max) {
  return to_answer(Status{GrpcCode::resource_exhausted, "grpc: received message larger than max (" +
                                                            std::to_string(size_bytes) + " vs. " +
                                                            std::to_string(bytes_max) + ")"});
}

// Each text has a tag and a length before it.
std::size_t texts_size_bytes(std::initializer_list<std::string_view> texts) {
  std::size_t size_bytes = 0;
  for (const std::string_view text : texts) size_bytes += text.size() + 5;
  return size_bytes;
}

std::size_t call_size_bytes(const LeaderKey& leader) { return texts_size_bytes({leader.name, leader.key}); }

// A message that holds numbers alone is never too large.
template <class Request>
std::size_t call_size_bytes(const Request& request) {
  if constexpr (requires { message_size_bytes(request); }) return message_size_bytes(request);
  std::size_t size_bytes = 0;
  if constexpr (requires { request.peer_urls; }) {
    for (const std::string& url : request.peer_urls) size_bytes += texts_size_bytes({url});
  }
  if constexpr (requires { request.version; }) size_bytes += texts_size_bytes({request.version});
  if constexpr (requires { request.name; }) size_bytes += texts_size_bytes({request.name});
  if constexpr (requires { request.key; }) size_bytes += texts_size_bytes({request.key});
  if constexpr (requires { request.value; }) size_bytes += texts_size_bytes({request.value});
  if constexpr (requires { request.leader; }) size_bytes += request.leader ? call_size_bytes(*request.leader) : 0;
  return size_bytes;
}

constexpr std::string_view gateway_prefix = "/v3/";
constexpr std::string_view beta_prefix = "/v3beta/";

}  // namespace

Status refuse_unserved(std::string_view rpc) {
  const auto slash = rpc.rfind('/');
  const std::string_view service = rpc.substr(std::min<std::size_t>(1, rpc.size()), slash == 0 ? 0 : slash - 1);
  for (const GatewayPath& row : gateway_paths()) {
    if (row.service != service) continue;
    return {GrpcCode::unimplemented,
            "unknown method " + std::string(rpc.substr(slash + 1)) + " for service " + std::string(service)};
  }
  return {GrpcCode::unimplemented, "unknown service " + std::string(service)};
}

MethodOrAnswer find_method(std::string_view method, std::string_view target) {
  // The paths that healthy clients use are found without parsing the target.
  if (method == "POST") {
    if (const GatewayPath* path = find_gateway_path(target)) return path;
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
  const GatewayPath* path = find_gateway_path(parsed->path);
  if (path == nullptr) return to_answer(Status{GrpcCode::not_found, "Not Found"});
  if (method != "POST") return to_answer(Status{GrpcCode::unimplemented, "Method Not Allowed"});
  return path;
}

template <class Request>
std::variant<Request, HttpAnswer> decode_body(std::string_view body, std::size_t bytes_max) {
  auto read = read_request<Request>(body);
  if (const auto* error = std::get_if<JsonError>(&read)) {
    return to_answer(Status{GrpcCode::invalid_argument, error->message});
  }
  auto& request = std::get<Request>(read);
  // A message is at most twice as long as its text, so the size of a short text need not be measured.
  if (body.size() > bytes_max / 2) {
    const std::size_t size_bytes = call_size_bytes(request);
    if (size_bytes > bytes_max) return message_too_large(size_bytes, bytes_max);
  }
  return std::move(request);
}

template std::variant<kv::RangeRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<kv::PutRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<kv::DeleteRangeRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<kv::TxnRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<kv::CompactionRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MemberListRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MemberAddRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MemberRemoveRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MemberPromoteRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<StatusRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<AlarmRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MoveLeaderRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<HashKvRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<DefragmentRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LeaseGrantRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LeaseRevokeRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LeaseTimeToLiveRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LeaseLeasesRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<MemberUpdateRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<HashRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<DowngradeRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LockRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<UnlockRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<CampaignRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<ProclaimRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<LeaderRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<ResignRequest, HttpAnswer> decode_body(std::string_view, std::size_t);
template std::variant<AuthRequest, HttpAnswer> decode_body(std::string_view, std::size_t);

HttpAnswer body_too_large(std::size_t size_bytes, std::size_t bytes_max) {
  return message_too_large(size_bytes, bytes_max);
}

}  // namespace whitewater::api
