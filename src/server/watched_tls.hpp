// WatchedTls: the TLS of clients or of members, from the files that the options name. Takes over a file that has changed
// for every connection from then on, and goes on with what it has while the new ones are not usable: a mounted secret
// changes file by file. Owned by Parts; reactor thread.
#pragma once

#include <functional>
#include <string>

#include "api/doctor.hpp"
#include "base/log_line.hpp"
#include "options/secret_files.hpp"

namespace whitewater::server {

class WatchedTls {
 public:
  using Make = std::function<net::TlsContext(const net::TlsTexts&)>;

  // `who` is "clients" or "members". FatalError(usage) with the cause when the files are not usable.
  WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink);

  // Reads them again.
  void look();
  [[nodiscard]] const net::SharedContext& context() const { return in_force_.context; }
  [[nodiscard]] api::DoctorInput::Certificate state() const { return {in_force_.expires_unix_s, problem_}; }

 private:
  // False: the files are as they were.
  bool take();

  std::string who_;
  options::TlsFiles files_;
  Make make_;
  base::LogSink& sink_;
  net::TlsTexts texts_;  // as found last, usable or not
  net::TlsContext in_force_;
  std::string problem_;
};

}  // namespace whitewater::server
