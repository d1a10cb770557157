#include "cli/ask.hpp"

#include <algorithm>

#include "cli/input.hpp"
#include "client/tls.hpp"

namespace whitewater::cli {

// All endpoints have the same user and the same TLS settings, so it is enough to check these for one endpoint.
client::Target connect(const Line& line) {
  const int usage = line.is_etcdctl() ? int{EtcdctlExit::usage} : int{CliExit::usage};
  client::Target target = line.target;
  const auto with_tls = std::ranges::find_if(target.endpoints, [](const auto& one) { return one.tls.has_value(); });
  if (with_tls != target.endpoints.end()) {
    if (auto problem = client::check_tls_files(*with_tls->tls)) throw Failure{usage, std::move(*problem)};
  }
  std::optional<client::Login> login = target.endpoints.front().login;
  if (!login || login->password) return target;
  options::SecretReader reader;
  login->password =
      login->password_file.empty() ? ask_hidden("Password: ") : reader.read_password(login->password_file);
  if (!reader.problem().empty()) throw Failure{usage, "--password-file: " + reader.problem()};
  if (!login->password) {
    throw Failure{usage,
                  "--user needs a password, and there is no terminal to ask: --password-file or WHITEWATER_PASSWORD"};
  }
  for (client::Endpoint& endpoint : target.endpoints) endpoint.login = login;
  return target;
}

int exit_of(const client::Outcome& outcome) {
  if (outcome.fate == client::Fate::unreachable) return CliExit::unreachable;
  if (outcome.fate == client::Fate::unknown) return CliExit::outcome_unknown;
  return outcome.is_done() ? CliExit::ok : CliExit::refused;
}

std::string problem_of(const client::Outcome& outcome, std::string_view if_unknown) {
  if (outcome.fate == client::Fate::unknown && !if_unknown.empty())
    return outcome.problem + "\n  " + std::string(if_unknown);
  if (outcome.fate != client::Fate::unreachable || outcome.is_explained) return outcome.problem;
  return outcome.problem + client::advice_on_endpoints;
}

std::string body_of(const Line& line, client::Outcome outcome, std::string_view if_unknown) {
  if (outcome.is_done()) return std::move(outcome.body);
  throw Failure{line.is_etcdctl() ? EtcdctlExit::error : exit_of(outcome), problem_of(outcome, if_unknown)};
}

client::Outcome with_hint_for_earlier(client::Outcome outcome, std::string_view what, std::string_view version) {
  if (outcome.is_unknown_path) {
    outcome.problem =
        "this member is of an earlier version: " + std::string(what) + " needs " + std::string(version) + " or later";
    outcome.is_explained = true;
  }
  return outcome;
}

}  // namespace whitewater::cli
