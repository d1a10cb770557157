// The source of a standby, as the options name it. Pure; no file is read.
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
  std::vector<SourceEndpoint> endpoints;  // none: this member knows no source
  TlsFiles tls;
  std::string user;
  std::string password_file;
};

// The options have passed check_source().
[[nodiscard]] Source source_of(const Options& options);
void check_source(const Options& options, std::vector<std::string>& errors);
// Without a scheme it has TLS if `has_tls`.
[[nodiscard]] std::optional<SourceEndpoint> parse_source_endpoint(std::string_view url, bool has_tls);
[[nodiscard]] inline bool source_asks_certificates(const Options& options) {
  return !options.source_endpoints.empty() && !options.source_cert_file.empty();
}

// As URLs.
[[nodiscard]] std::string describe(const SourceEndpoint& endpoint);
[[nodiscard]] std::string describe(const Source& source);

}  // namespace whitewater::options
