#include "cli/access_commands.hpp"

#include <algorithm>

#include "api/errors.hpp"
#include "cli/api_json.hpp"
#include "cli/auth_text.hpp"
#include "cli/call.hpp"
#include "cli/input.hpp"
#include "cli/output.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {
namespace {

using api::AuthMethod;

int report(const CallOutcome& outcome, const std::string& text) {
  if (outcome.exit != CliExit::ok) return complain(EtcdctlExit::error, outcome.problem + advice_on_silence(outcome));
  return static_cast<int>(print(text) ? EtcdctlExit::ok : EtcdctlExit::error);
}

CallOutcome ask_auth(const CliCommand& command, const api::AuthRequest& request) {
  return call_endpoints(command, make_auth_request(request), CliClock::now() + command.timeout);
}

boost::json::object answer_of(const CallOutcome& outcome) {
  return parse_json_object(outcome.body).value_or(boost::json::object());
}

// Returns what is wrong.
std::optional<std::string> read_new_password(CliCommand& command) {
  api::AuthRequest& request = command.auth;
  const bool sets_one = request.method == AuthMethod::user_add || request.method == AuthMethod::user_change_password;
  if (!sets_one || request.has_no_password || !request.password.empty()) return std::nullopt;
  if (command.is_interactive) {
    const auto typed = ask_hidden("Password of " + request.name + ": ");
    if (!typed) return "there is no terminal to ask for the password; --interactive=false reads it from standard input";
    if (typed != ask_hidden("The same again: ")) return "the two passwords differ";
    request.password = *typed;
  } else {
    const auto password = options::password_in(read_standard_input().value_or(""));
    if (!password) return "standard input: " + std::string(options::one_line_rule);
    request.password = *password;
  }
  if (request.password.empty()) return "the password is empty";
  return std::nullopt;
}

int print_roles(const CliCommand& command, const CallOutcome& user) {
  std::string text = "User: " + command.auth.name + "\n";
  for (const std::string& role : names_in(answer_of(user), "roles")) {
    const api::AuthRequest request{.method = AuthMethod::role_get, .role = role};
    const CallOutcome outcome = ask_auth(command, request);
    if (outcome.exit != CliExit::ok) return report(outcome, {});
    text += "\n" + auth_lines(request, answer_of(outcome));
  }
  return report(user, text);
}

std::string peers_text(const std::vector<status::MemberRow>& rows) {
  const auto is_shut = [](const status::MemberRow& row) {
    return row.peer_tls == "closed" || row.role == "unreachable";
  };
  std::string text = !rows.empty() && std::ranges::all_of(rows, is_shut) ? "closed: members must use TLS\n"
                                                                         : "open: members may use plain text\n";
  for (const status::MemberRow& row : rows) {
    const bool lacks_tls = row.peer_tls.empty() || row.peer_tls == "off";
    const std::string state = lacks_tls ? "has no secret and no certificate" : row.peer_tls;
    text += "  " + row.name + ": " + (row.role == "unreachable" ? row.reason : state) + "\n";
  }
  return text;
}

}  // namespace

int run_auth_command(CliCommand command) {
  if (const auto problem = read_new_password(command)) return complain(EtcdctlExit::usage, *problem);
  CallOutcome outcome = ask_auth(command, command.auth);
  // As etcdctl does, `auth enable` gives root its role.
  if (outcome.problem.ends_with(api::error_row(api::Error::root_role_missing).message)) {
    (void)ask_auth(command, {.method = AuthMethod::role_add, .name = "root"});
    (void)ask_auth(command, {.method = AuthMethod::user_grant_role, .user = "root", .role = "root"});
    outcome = ask_auth(command, command.auth);
  }
  if (command.output != CliOutput::simple) return report(outcome, outcome.body + "\n");
  return command.with_keys ? print_roles(command, outcome)
                           : report(outcome, auth_lines(command.auth, answer_of(outcome)));
}

int run_peers_command(const CliCommand& command) {
  const auto ask = [&](const CliRequest& request) {
    return call_endpoints(command, request, CliClock::now() + command.timeout);
  };
  if (command.verb == CliVerb::peers_close)
    return report(ask({"/whitewater/peers/close", "{}"}), "closed: members must use TLS\n");
  if (command.verb == CliVerb::peers_open) {
    return report(
        ask({"/whitewater/peers/open", "{}"}),
        "open: members may use plain text. The cluster closes again in an hour, if all of them use TLS then\n");
  }
  const CallOutcome outcome = ask({"/whitewater/members", ""});
  if (command.output != CliOutput::simple) return report(outcome, outcome.body);
  return report(outcome,
                peers_text(status::parse_member_table(outcome.body).value_or(std::vector<status::MemberRow>())));
}

}  // namespace whitewater::cli
