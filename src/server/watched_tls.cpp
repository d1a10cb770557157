#include "server/watched_tls.hpp"

#include <utility>

#include "base/error.hpp"

namespace whitewater::server {

WatchedTls::WatchedTls(std::string who, options::TlsFiles files, Make make, base::LogSink& sink)
    : who_(std::move(who)), files_(std::move(files)), make_(std::move(make)), sink_(sink) {
  take();
  if (in_force_.context) return;
  throw base::FatalError(base::ExitCode::usage, who_ + " cannot use TLS: " + problem_ +
                                                    ". `whitewater config` shows the files that are named");
}

bool WatchedTls::take() {
  options::SecretReader reader;
  net::TlsTexts texts = reader.read(files_);
  if (texts == texts_ && (reader.problem().empty() || reader.problem() == problem_)) return false;
  texts_ = std::move(texts);
  net::TlsContext made = reader.problem().empty() ? make_(texts_) : net::TlsContext{.problem = reader.problem()};
  problem_ = made.problem;
  if (made.context && in_force_.context) review_.on_replaced(in_force_.context);
  if (made.context) in_force_ = std::move(made);
  return true;
}

net::Awaitable<void> WatchedTls::run() {
  constexpr base::Duration look_interval = base::seconds(1);
  while (true) {
    co_await net::sleep_for(look_interval);
    look();
  }
}

void WatchedTls::look() {
  if (take()) log_change();
  if (const std::size_t count = review_.step(in_force_.context); count > 0) {
    sink_.info("net", "ending connections of " + who_ + " whose credentials are withdrawn", {{"connections", count}});
  }
}

void WatchedTls::log_change() {
  if (problem_.empty()) return sink_.info("net", "new files for the TLS of " + who_ + " are in force");
  sink_.warn("net",
             "the new files for the TLS of " + who_ + " are not usable; the old ones stay in force: " + problem_);
}

}  // namespace whitewater::server
