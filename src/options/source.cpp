#include "options/source.hpp"

#include <algorithm>
#include <optional>

namespace whitewater::options {
namespace {

constexpr std::uint16_t source_port_default = 2379;

}  // namespace

std::optional<SourceEndpoint> parse_source_endpoint(std::string_view url, bool has_tls) {
  const bool has_scheme = url.starts_with("http://") || url.starts_with("https://");
  if (has_scheme) has_tls = url.starts_with("https://");
  if (has_scheme) url.remove_prefix(url.find('/') + 2);
  while (url.ends_with('/')) url.remove_suffix(1);
  const auto address = base::parse_host_port(url, source_port_default);
  return address ? std::optional(SourceEndpoint{*address, has_tls}) : std::nullopt;
}

Source source_of(const Options& options) {
  Source source{
      {}, {options.source_cert_file, options.source_key_file}, options.source_user, options.source_password_file};
  if (!options.source_ca_file.empty()) source.tls.authorities = {options.source_ca_file};
  for (const std::string& url : options.source_endpoints) {
    if (const auto endpoint = parse_source_endpoint(url, !options.source_ca_file.empty()))
      source.endpoints.push_back(*endpoint);
  }
  return source;
}

void check_source(const Options& options, std::vector<std::string>& errors) {
  if (options.source_endpoints.empty()) return;
  for (const std::string& url : options.source_endpoints) {
    if (!parse_source_endpoint(url, false))
      errors.push_back("source_endpoints: \"" + url + "\" is not http://host:port or https://host:port");
  }
  const Source source = source_of(options);
  const bool has_tls = std::ranges::any_of(source.endpoints, &SourceEndpoint::has_tls);
  if (has_tls && options.source_ca_file.empty())
    errors.emplace_back("source_ca_file: an endpoint with https:// needs the authority of the source's certificates");
  if (options.source_cert_file.empty() != options.source_key_file.empty())
    errors.emplace_back("source_cert_file and source_key_file: one needs the other");
  if (!has_tls && !source.endpoints.empty() && !options.source_cert_file.empty())
    errors.emplace_back("source_cert_file: it is shown only to an endpoint with https://");
  if (!options.root_password_file.empty()) {
    errors.emplace_back(
        "root_password_file: a standby has the users of its source. Leave it out while source_endpoints is set");
  }
}

std::string describe(const SourceEndpoint& endpoint) {
  return (endpoint.has_tls ? "https://" : "http://") + describe(endpoint.address);
}

std::string describe(const Source& source) {
  std::string text;
  for (const SourceEndpoint& endpoint : source.endpoints) text += (text.empty() ? "" : ",") + describe(endpoint);
  return text;
}

}  // namespace whitewater::options
