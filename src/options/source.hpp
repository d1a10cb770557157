// The source of a standby, as the options name it. Pure; no file is read.
#pragma once

#include <string>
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

// As URLs.
[[nodiscard]] std::string describe(const SourceEndpoint& endpoint);
[[nodiscard]] std::string describe(const Source& source);

}  // namespace whitewater::options
