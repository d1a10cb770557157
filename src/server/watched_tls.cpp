#include "server/watched_tls.hpp"

#include <utility>

#include "base/error.hpp"
#include "net/refusals.hpp"

namespace whitewater::server {

void log_withdrawn(const std::string& who, std::size_t connections, base::LogSink& sink) {
  if (connections == 0) return;
  net::count_of(net::RefusalKind::connection_withdrawn) += connections;
  sink.info("net", "ending connections of " + who + " whose credentials are withdrawn", {{"connections", connections}});
}

WatchedTls::WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink)
    : who_(std::move(who)), files_(std::move(files)), make_(std::move(make)), sink_(sink) {
  read();
  take_found();
  if (in_force_.context) return;
  throw base::FatalError(base::ExitCode::usage, who_ + " cannot use TLS: " + problem_ +
                                                    ". `whitewater config` shows the files that are named");
}

void WatchedTls::read() {
  options::SecretReader reader;
  net::TlsTexts texts = reader.read(files_);
  if (texts == texts_ && (reader.problem().empty() || reader.problem() == problem_)) return;
  texts_ = std::move(texts);
  found_ = reader.problem().empty() ? make_(texts_) : net::TlsContext{.problem = reader.problem()};
}

bool WatchedTls::take_found() {
  std::optional<net::TlsContext> made = std::exchange(found_, std::nullopt);
  if (!made) return false;
  problem_ = made->problem;
  if (made->context && in_force_.context) review_.on_replaced(in_force_.context);
  if (!made->warning.empty()) sink_.warn("net", "in the files for the TLS of " + who_ + ", " + made->warning);
  if (made->context) in_force_ = std::move(*made);
  return true;
}

net::Awaitable<void> WatchedTls::run() {
  constexpr base::Duration look_interval = base::seconds(1);
  while (true) {
    co_await net::sleep_for(look_interval);
    co_await worker_.run([this] { read(); });
    const bool has_changed = take_found();
    if (on_look_) on_look_(has_changed && problem_.empty());
    if (has_changed) log_change();
    log_withdrawn(who_, review_.step(in_force_.context), sink_);
  }
}

void WatchedTls::log_change() {
  if (problem_.empty()) return sink_.info("net", "new files for the TLS of " + who_ + " are in force");
  sink_.warn("net",
             "the new files for the TLS of " + who_ + " are not usable; the old ones stay in force: " + problem_);
}

}  // namespace whitewater::server
