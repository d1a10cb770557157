// The access control commands: `user`, `role` and `auth`, which print what etcdctl prints, and `peers`.
#include <algorithm>

#include "api/errors.hpp"
#include "api/proto/auth.pb.h"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/input.hpp"
#include "cli/output.hpp"
#include "options/value.hpp"
#include "status/member_table.hpp"

namespace whitewater::cli {
namespace {

using namespace etcdserverpb;

constexpr std::string_view no_end{"\0", 1};

client::Outcome call_auth(const client::Target& target, const std::string& method, const client::Message& request) {
  const bool only_reads = method.ends_with("Get") || method.ends_with("List") || method.ends_with("Status");
  return call(target, {"/etcdserverpb.Auth/" + method, !only_reads}, request);
}

// Prints `text` if the output format is `simple`. Any other format prints `body`, the API's JSON response.
int report(const Line& line, const std::string& body, const std::string& text) {
  return finish(line, line.output == Output::simple ? text : body + "\n");
}

int change_auth(const Line& line, const char* method, const client::Message& request, const std::string& done) {
  return report(line, body_of(line, call_auth(connect(line), method, request)), done + "\n");
}

std::string each(const auto& names, const char* before, const char* after) {
  std::string text;
  for (const std::string& name : names) text += before + name + after;
  return text;
}

int run_auth_enable(const Line& line) {
  const client::Target target = connect(line);
  client::Outcome outcome = call_auth(target, "AuthEnable", AuthEmptyRequest());
  // If root lacks the role root, create and grant that role and then retry, as etcdctl does.
  if (outcome.error == api::Error::root_role_missing) {
    AuthRoleAddRequest role;
    role.set_name("root");
    (void)call_auth(target, "RoleAdd", role);
    AuthUserGrantRoleRequest grant;
    grant.set_user("root");
    grant.set_role("root");
    (void)call_auth(target, "UserGrantRole", grant);
    outcome = call_auth(target, "AuthEnable", AuthEmptyRequest());
  }
  return report(line, body_of(line, outcome), "Authentication Enabled\n");
}

int run_auth_disable(const Line& line) {
  return change_auth(line, "AuthDisable", AuthEmptyRequest(), "Authentication Disabled");
}

int run_auth_status(const Line& line) {
  const std::string body = body_of(line, call_auth(connect(line), "AuthStatus", AuthEmptyRequest()));
  const auto status = response_in<AuthStatusResponse>(body);
  return report(line, body,
                std::string("Authentication Status: ") + (status.enabled() ? "true" : "false") +
                    "\nAuthRevision: " + std::to_string(status.authrevision()) + "\n");
}

std::string read_new_password(const Line& line, const std::string& user) {
  const auto wrong = [](const std::string& problem) { return Failure{EtcdctlExit::usage, problem}; };
  std::optional<std::string> password;
  if (!line.has("--interactive") || line.is_on("--interactive")) {
    password = ask_hidden("Password of " + user + ": ");
    if (!password)
      throw wrong("there is no terminal to ask for the password; --interactive=false reads it from standard input");
    if (password != ask_hidden("The same again: ")) throw wrong("the two passwords differ");
  } else {
    password = options::password_in(read_standard_input().value_or(""));
    if (!password) throw wrong("standard input: " + std::string(options::one_line_rule));
  }
  if (password->empty()) throw wrong("the password is empty");
  return *password;
}

int run_user_add(const Line& line) {
  const client::Target target = connect(line);
  AuthUserAddRequest request;
  request.set_name(line.words[0]);
  request.set_password(line.text("--new-user-password"));
  if (line.is_on("--no-password")) {
    request.mutable_options()->set_no_password(true);
  } else if (request.password().empty()) {
    const auto colon = line.words[0].find(':');
    request.set_name(line.words[0].substr(0, colon));
    if (colon != std::string::npos) request.set_password(line.words[0].substr(colon + 1));
    if (request.password().empty()) request.set_password(read_new_password(line, request.name()));
  }
  return report(line, body_of(line, call_auth(target, "UserAdd", request)), "User " + request.name() + " created\n");
}

int run_user_passwd(const Line& line) {
  const client::Target target = connect(line);
  AuthUserChangePasswordRequest request;
  request.set_name(line.words[0]);
  request.set_password(read_new_password(line, request.name()));
  return report(line, body_of(line, call_auth(target, "UserChangePassword", request)), "Password updated\n");
}

int run_user_delete(const Line& line) {
  AuthUserDeleteRequest request;
  request.set_name(line.words[0]);
  return change_auth(line, "UserDelete", request, "User " + request.name() + " deleted");
}

std::string range_text(const std::string& key, const std::string& end) {
  return "[" + key + ", " + (end == no_end ? "<open ended>" : end + ")");
}

std::string permission_lines(const AuthRoleGetResponse& role, Permission::Type access) {
  std::string text;
  for (const Permission& permission : role.perm()) {
    if (permission.permtype() != Permission::READWRITE && permission.permtype() != access) continue;
    const std::string& key = permission.key();
    const std::string& end = permission.range_end();
    text += "\t" + (end.empty() ? key : range_text(key, end));
    text += !key.empty() && end == client::prefix_range_end(key) ? " (prefix " + key + ")\n" : "\n";
  }
  return text;
}

std::string ask_role(const Line& line, const client::Target& target, const std::string& role) {
  AuthRoleGetRequest request;
  request.set_role(role);
  return body_of(line, call_auth(target, "RoleGet", request));
}

std::string role_lines(const std::string& name, const std::string& body) {
  const auto role = response_in<AuthRoleGetResponse>(body);
  return "Role " + name + "\nKV Read:\n" + permission_lines(role, Permission::READ) + "KV Write:\n" +
         permission_lines(role, Permission::WRITE);
}

int run_user_get(const Line& line) {
  const client::Target target = connect(line);
  AuthUserGetRequest request;
  request.set_name(line.words[0]);
  const std::string body = body_of(line, call_auth(target, "UserGet", request));
  const auto user = response_in<AuthUserGetResponse>(body);
  std::string text = "User: " + request.name() + "\n";
  if (!line.is_on("--detail") || line.output != Output::simple) {
    return report(line, body, text + "Roles:" + each(user.roles(), " ", "") + "\n");
  }
  for (const std::string& role : user.roles()) text += "\n" + role_lines(role, ask_role(line, target, role));
  return finish(line, text);
}

int run_user_list(const Line& line) {
  const std::string body = body_of(line, call_auth(connect(line), "UserList", AuthEmptyRequest()));
  return report(line, body, each(response_in<AuthUserListResponse>(body).users(), "", "\n"));
}

int run_grant_role(const Line& line) {
  AuthUserGrantRoleRequest request;
  request.set_user(line.words[0]);
  request.set_role(line.words[1]);
  return change_auth(line, "UserGrantRole", request,
                     "Role " + request.role() + " is granted to user " + request.user());
}

int run_revoke_role(const Line& line) {
  AuthUserRevokeRoleRequest request;
  request.set_name(line.words[0]);
  request.set_role(line.words[1]);
  return change_auth(line, "UserRevokeRole", request,
                     "Role " + request.role() + " is revoked from user " + request.name());
}

int run_role_add(const Line& line) {
  AuthRoleAddRequest request;
  request.set_name(line.words[0]);
  return change_auth(line, "RoleAdd", request, "Role " + request.name() + " created");
}

int run_role_delete(const Line& line) {
  AuthRoleDeleteRequest request;
  request.set_role(line.words[0]);
  return change_auth(line, "RoleDelete", request, "Role " + request.role() + " deleted");
}

int run_role_get(const Line& line) {
  const std::string body = ask_role(line, connect(line), line.words[0]);
  return report(line, body, role_lines(line.words[0], body));
}

int run_role_list(const Line& line) {
  const std::string body = body_of(line, call_auth(connect(line), "RoleList", AuthEmptyRequest()));
  return report(line, body, each(response_in<AuthRoleListResponse>(body).roles(), "", "\n"));
}

// Sets the key and the range end of `range` from the command line. `at` is the position of KEY in `line.words`.
void read_permitted_range(const Line& line, std::size_t at, auto& range) {
  const bool has_end = line.words.size() > at + 1;
  if (int{has_end} + int{line.is_on("--prefix")} + int{line.is_on("--from-key")} > 1) {
    throw WrongLine{"give only one of RANGE_END, --prefix and --from-key"};
  }
  range.set_key(line.words[at].empty() ? std::string(no_end) : line.words[at]);
  if (has_end) range.set_range_end(line.words.back());
  if (line.is_on("--prefix")) range.set_range_end(client::prefix_range_end(line.words[at]));
  if (line.is_on("--from-key")) range.set_range_end(std::string(no_end));
}

int run_grant_permission(const Line& line) {
  const std::string word = options::folded(line.words[1]);
  if (word != "read" && word != "write" && word != "readwrite")
    throw WrongLine{"\"" + line.words[1] + "\" is not read, write or readwrite"};
  AuthRoleGrantPermissionRequest request;
  request.set_name(line.words[0]);
  request.mutable_perm()->set_permtype(word == "read"    ? Permission::READ
                                       : word == "write" ? Permission::WRITE
                                                         : Permission::READWRITE);
  read_permitted_range(line, 2, *request.mutable_perm());
  return change_auth(line, "RoleGrantPermission", request, "Role " + request.name() + " updated");
}

int run_revoke_permission(const Line& line) {
  AuthRoleRevokePermissionRequest request;
  request.set_role(line.words[0]);
  read_permitted_range(line, 1, request);
  const std::string keys =
      request.range_end().empty() ? "key " + request.key() : "range " + range_text(request.key(), request.range_end());
  return change_auth(line, "RoleRevokePermission", request,
                     "Permission of " + keys + " is revoked from role " + request.role());
}

std::string ask_peers(const Line& line, const client::Request& request) {
  const client::Target target = connect(line);
  return body_of(line, call(target, request, target.deadline()));
}

int run_peers_status(const Line& line) {
  const std::string body = ask_peers(line, {"/whitewater/members"});
  if (line.output != Output::simple) return finish(line, body);
  const auto rows = status::parse_member_table(body).value_or(std::vector<status::MemberRow>());
  const auto is_shut = [](const status::MemberRow& row) {
    return row.peer_tls == status::PeerTls::closed || row.role == status::MemberRole::unreachable;
  };
  std::string text = !rows.empty() && std::ranges::all_of(rows, is_shut) ? "closed: members must use TLS\n"
                                                                         : "open: members may use plain text\n";
  for (const status::MemberRow& row : rows) {
    const bool lacks_tls = row.peer_tls == status::PeerTls::unreported || row.peer_tls == status::PeerTls::off;
    const std::string state = lacks_tls ? "has no secret and no certificate" : std::string(describe(row.peer_tls));
    text += "  " + row.name + ": " + (row.role == status::MemberRole::unreachable ? row.reason : state) + "\n";
  }
  return finish(line, text);
}

int run_peers_open(const Line& line) {
  (void)ask_peers(line, {"/whitewater/peers/open", "{}"});
  return finish(line,
                "open: members may use plain text. The cluster closes again in an hour, if all of them use TLS then\n");
}

int run_peers_close(const Line& line) {
  (void)ask_peers(line, {"/whitewater/peers/close", "{}"});
  return finish(line, "closed: members must use TLS\n");
}

// Builds an etcdctl-style command. Its help shows "whitewater NAME" followed by `example` as the example.
Command access_command(const std::string& name, const char* summary, const char* example, int (*run)(const Line&),
                       const Arguments& arguments = {}, const Flags& flags = {}) {
  return etcdctl_command({name, summary, "Example:\n  whitewater " + name + example, run, arguments, flags});
}

}  // namespace

Commands access_commands() {
  const Arguments user{{"NAME"}};
  const Arguments role{{"ROLE"}};
  const Arguments user_and_role{{"NAME"}, {"ROLE"}};
  const Flag interactive{"--interactive", "", "=false: read the password from standard input"};
  const Flags range{{"--prefix", "", "every key that starts with KEY"}, {"--from-key", "", "every key from KEY on"}};
  return {
      access_command("auth enable", "From now on clients need a user. The user root must exist, with the role root.",
                     "", run_auth_enable),
      access_command("auth disable", "Lets everybody in again. Users and roles stay.", " --user root",
                     run_auth_disable),
      access_command("auth status", "Shows whether clients need a user.", " --user root", run_auth_status),
      access_command("user add", "Adds a user, and asks for its password.",
                     " shop\n  whitewater user add shop --interactive=false < password.txt", run_user_add, user,
                     {interactive,
                      {"--no-password", "", "the user proves itself by a certificate alone"},
                      {"--new-user-password", "TEXT", "the password"}}),
      access_command("user delete", "Deletes a user.", " shop", run_user_delete, user),
      access_command("user get", "Shows the roles of a user.", " shop", run_user_get, user,
                     {{"--detail", "", "show the permissions of the roles, too"}}),
      access_command("user list", "Shows all users.", "", run_user_list),
      access_command("user passwd", "Changes a password. Logins with the old one end.", " root", run_user_passwd, user,
                     {interactive}),
      access_command("user grant-role", "Gives a role to a user.", " shop orders", run_grant_role, user_and_role),
      access_command("user revoke-role", "Takes a role from a user.", " shop orders", run_revoke_role, user_and_role),
      access_command("role add", "Adds a role without permissions.", " orders", run_role_add, role),
      access_command("role delete", "Deletes a role, and takes it from its users.", " orders", run_role_delete, role),
      access_command("role get", "Shows the permissions of a role.", " orders", run_role_get, role),
      access_command("role list", "Shows all roles.", "", run_role_list),
      access_command("role grant-permission", "Lets a role read or write keys.", " orders readwrite /orders/ --prefix",
                     run_grant_permission,
                     {{"ROLE"}, {"read|write|readwrite"}, {"KEY", "", true}, {"[RANGE_END]", "", true}}, range),
      access_command("role revoke-permission", "Takes back a permission, by the keys that it was granted for.",
                     " orders /orders/ --prefix", run_revoke_permission,
                     {{"ROLE"}, {"KEY", "", true}, {"[RANGE_END]", "", true}}, range),
      access_command("peers status", "Shows whether members must use TLS with each other.", "", run_peers_status),
      access_command("peers open",
                     "Lets members use plain text for an hour: before a rollback to a version without TLS.",
                     " --peer-secret-file secret", run_peers_open),
      access_command("peers close", "Ends that hour now.", " --peer-secret-file secret", run_peers_close)};
}

}  // namespace whitewater::cli
