// WatchedTls: the TLS of clients or of members, from the files that the options name. Takes over a file that has changed
// for new and open connections, and goes on with what it has while the new ones are not usable: a mounted secret
// changes file by file. Owned by the Frontend or the MemberGate; reactor thread.
#pragma once

#include <functional>
#include <string>

#include "base/log_line.hpp"
#include "net/reactor.hpp"
#include "net/tls_review.hpp"
#include "options/secret_files.hpp"
#include "status/doctor.hpp"

namespace whitewater::server {

// `who` is "clients" or "members". Says nothing of no connection.
void log_withdrawn(const std::string& who, std::size_t connections, base::LogSink& sink);

class WatchedTls {
 public:
  using Make = std::function<net::TlsContext(const net::TlsTexts&)>;

  // `who` is "clients" or "members". FatalError(usage) with the cause when the files are not usable.
  WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink);

  // Once a second, until cancelled: reads them again, and ends the connections that they do not trust.
  net::Awaitable<void> run();
  [[nodiscard]] const net::SharedContext& context() const { return in_force_.context; }
  // Another context like it, for another thread: each context lists the connections that it has judged.
  [[nodiscard]] net::SharedContext copy_context() const { return make_(texts_in_force_).context; }
  // After each look at the files.
  void on_look_call(std::function<void(bool has_new_context)> call) { on_look_ = std::move(call); }
  [[nodiscard]] status::DoctorInput::Certificate state() const { return {in_force_.expires_unix_s, problem_}; }
  [[nodiscard]] const std::string& authorities() const { return texts_.authorities; }

 private:
  // False: the files are as they were.
  bool take();
  void look();
  void log_change();

  std::string who_;
  options::TlsFiles files_;
  Make make_;
  base::LogSink& sink_;
  net::TlsTexts texts_;  // as found last, usable or not
  net::TlsTexts texts_in_force_;
  net::TlsContext in_force_;
  std::function<void(bool)> on_look_;
  net::TlsReview review_;
  std::string problem_;
};

}  // namespace whitewater::server
