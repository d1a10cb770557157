// WatchedTls: the TLS of clients or of members, from the files that the options name. Takes over a file that has changed
// for new and open connections, and goes on with what it has while the new ones are not usable: a mounted secret
// changes file by file. Owned by the Frontend or the MemberGate; the replica's thread. A thread of its own reads and parses
// the files: a large bundle of authorities takes a good part of an election time-out.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include "base/log_line.hpp"
#include "net/reactor.hpp"
#include "net/tls_review.hpp"
#include "net/worker_thread.hpp"
#include "options/secret_files.hpp"
#include "status/doctor.hpp"

namespace whitewater::server {

// `who` is "clients" or "members". Says nothing of no connection.
void log_withdrawn(const std::string& who, std::size_t connections, base::LogSink& sink);

class WatchedTls {
 public:
  // Called on any thread.
  using Make = std::function<net::TlsContext(const net::TlsTexts&)>;

  // `who` is "clients" or "members". FatalError(usage) with the cause when the files are not usable.
  WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink);

  // Once a second, until cancelled: reads them again, and ends the connections that they do not trust.
  net::Awaitable<void> run();
  [[nodiscard]] const net::SharedContext& context() const { return in_force_.context; }
  // After each look at the files.
  void on_look_call(std::function<void(bool has_new_context)> call) { on_look_ = std::move(call); }
  [[nodiscard]] status::DoctorInput::Certificate state() const {
    return {in_force_.expires_unix_s, problem_, in_force_.warning};
  }

 private:
  // Reads the files, and parses them into `found_` if they have changed. Runs on the worker, while run() waits for it.
  void read();
  // False: the files are as they were.
  bool take_found();
  void log_change();

  std::string who_;
  options::TlsFiles files_;
  Make make_;
  base::LogSink& sink_;
  net::TlsTexts texts_;  // as found last, usable or not
  std::optional<net::TlsContext> found_;
  net::TlsContext in_force_;
  std::function<void(bool)> on_look_;
  net::TlsReview review_;
  std::string problem_;
  net::WorkerThread worker_{"tls-files"};
};

}  // namespace whitewater::server
