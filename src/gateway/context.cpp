#include "gateway/context.hpp"

#include "api/grpc_timeout.hpp"

namespace whitewater::gateway {
namespace {

// Returns true if a browser sent the request on behalf of a page from another origin. A page can neither set nor remove
// the Sec-Fetch-Site and Origin fields. Browsers from before 2023 may send only Origin.
bool is_cross_site(const net::HttpHeaders& headers) {
  const std::string_view site = headers.get("sec-fetch-site");
  // The value "same-site" still means another origin, such as another port of this host. The value "none" means that
  // the user entered the URL in the address bar.
  if (!site.empty()) return site != "same-origin" && site != "none";
  const std::string_view page = headers.get("origin");
  return !page.empty() && page != "https://" + std::string(headers.get("host"));
}

// Returns the caller's identity, and ignores the client certificate for a cross-site request. A browser presents its
// certificate for requests from any page, so another site could otherwise act as the user.
service::Caller caller_of(const net::HttpHeaders& headers, std::shared_ptr<const net::Origin> origin) {
  if (!origin || !origin->has_certificate || !is_cross_site(headers)) return {.origin = std::move(origin)};
  net::Origin unproved{.address = origin->address, .is_encrypted = origin->is_encrypted};
  return {.origin = std::make_shared<const net::Origin>(std::move(unproved)), .borrows_certificate = true};
}

}  // namespace

service::CallContext context_of(const net::HttpHeaders& headers, std::shared_ptr<const net::Origin> origin) {
  // Each header field has one name in gRPC and a different name in etcd's JSON gateway, so look up both.
  const auto get = [&](std::string_view grpc_name, std::string_view http_name) {
    const std::string_view value = headers.get(grpc_name);
    return value.empty() ? headers.get(http_name) : value;
  };
  service::CallContext context;
  context.caller = caller_of(headers, std::move(origin));
  context.caller.token = get("token", "authorization");
  context.requires_leader = get("hasleader", "grpc-metadata-hasleader") == "true";
  const base::Duration timeout = api::parse_grpc_timeout(headers.get("grpc-timeout"));
  if (timeout > base::Duration{0}) {
    context.timeout = timeout;
    context.deadline = net::now() + timeout;
  }
  return context;
}

}  // namespace whitewater::gateway
