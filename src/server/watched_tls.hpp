// WatchedTls holds the TLS context for either clients or members, and reloads it when the configured files change. The
// new files apply to both new and open connections. While they are unusable, the previous context stays in effect,
// because a mounted secret is updated one file at a time.
//
// The Frontend or the MemberGate owns this object, and it runs on the replica's thread. A worker thread reads and
// parses the files, because a large CA bundle can take a good part of an election timeout.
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

// Logs and counts connections that are being closed because their credentials are no longer trusted. `who` is "clients"
// or "members". Nothing is logged if `connections` is zero.
void log_withdrawn(const std::string& who, std::size_t connections, base::LogSink& sink);

class WatchedTls {
 public:
  // Builds a TLS context from the contents of the files. It may be called on any thread.
  using Make = std::function<net::TlsContext(const net::TlsTexts&)>;

  // Loads the files, and throws FatalError(usage) with the cause if they are not usable. `who` is "clients" or
  // "members".
  WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink);

  // Rereads the TLS files once a second, and closes the connections that the current files no longer trust. It runs
  // until it is cancelled.
  net::Awaitable<void> run();
  [[nodiscard]] const net::SharedContext& context() const { return in_force_.context; }
  // Sets a callback that is called after each periodic check of the TLS certificate and key files for changes.
  void on_look_call(std::function<void(bool has_new_context)> call) { on_look_ = std::move(call); }
  [[nodiscard]] status::DoctorInput::Certificate state() const {
    return {in_force_.expires_unix_s, problem_, in_force_.warning};
  }

 private:
  // Reads the TLS files, and parses them into `found_` if they have changed. Runs on the worker thread, while run()
  // waits for it.
  void read();
  // Switches to the TLS context that read() has built from changed certificate files, unless that context is unusable.
  // Returns true if read() found changed certificate files.
  bool take_found();
  void log_change();

  std::string who_;
  options::TlsFiles files_;
  Make make_;
  base::LogSink& sink_;
  net::TlsTexts texts_;  // The contents of the files at the last read, whether or not they were usable.
  std::optional<net::TlsContext> found_;
  net::TlsContext in_force_;
  std::function<void(bool)> on_look_;
  net::TlsReview review_;
  std::string problem_;
  net::WorkerThread worker_{"tls-files"};
};

}  // namespace whitewater::server
