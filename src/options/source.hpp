// Parses the options that describe the source cluster, which a standby cluster replicates. These functions do no I/O
// and read none of the files.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/host_port.hpp"
#include "options/options.hpp"
#include "options/secret_files.hpp"

namespace whitewater::options {

struct SourceEndpoint {
  base::HostPort address;
  bool has_tls = false;
};

struct Source {
  std::vector<SourceEndpoint> endpoints;  // The source's client endpoints. Empty if no source is configured.
  TlsFiles tls;
  std::string user;
  std::string password_file;
};

// Returns the settings for connecting to the source cluster. `options` must have passed check_source().
[[nodiscard]] Source source_of(const Options& options);
void check_source(const Options& options, std::vector<std::string>& errors);
// Parses the URL of an endpoint, or returns nullopt if it is malformed. If the URL has no scheme, `has_tls` decides
// whether the endpoint uses TLS.
[[nodiscard]] std::optional<SourceEndpoint> parse_source_endpoint(std::string_view url, bool has_tls);
[[nodiscard]] inline bool source_asks_certificates(const Options& options) {
  return !options.source_endpoints.empty() && !options.source_cert_file.empty();
}

// These functions format an endpoint as a URL, and a source as a comma-separated list of its URLs.
[[nodiscard]] std::string describe(const SourceEndpoint& endpoint);
[[nodiscard]] std::string describe(const Source& source);

}  // namespace whitewater::options
