#include "cli/auth_text.hpp"

#include <algorithm>

#include "api/gateway_paths.hpp"
#include "api/json/writer.hpp"
#include "base/json_fields.hpp"
#include "cli/api_json.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

using api::AuthMethod;

constexpr std::string_view no_end{"\0", 1};

// `at`: where the key is among the words.
std::optional<std::string> read_permitted_range(const std::vector<std::string>& words, std::size_t at,
                                                CliCommand& command) {
  api::AuthRequest& request = command.auth;
  const bool has_end = words.size() > at + 1;
  if (int{has_end} + int{command.prefix} + int{command.from_key} > 1)
    return "give only one of RANGE_END, --prefix and --from-key";
  request.key = words[at].empty() ? no_end : words[at];
  if (has_end) request.range_end = words.back();
  if (command.prefix) request.range_end = prefix_range_end(words[at]);
  if (command.from_key) request.range_end = no_end;
  return std::nullopt;
}

std::string range_text(const std::string& key, const std::string& end) {
  return "[" + key + ", " + (end == no_end ? "<open ended>" : end + ")");
}

std::string permission_lines(const boost::json::object& answer, kv::Access access) {
  std::string text;
  const boost::json::array* list = array_of(answer, "perm");
  for (const auto& value : list != nullptr ? *list : boost::json::array()) {
    const boost::json::object permission = value.is_object() ? value.get_object() : boost::json::object();
    const std::string type = base::text_of(permission, "permType");
    if (type != "READWRITE" && (type == "WRITE") != (access == kv::Access::write)) continue;
    const std::string key = bytes_of(permission, "key");
    const std::string end = bytes_of(permission, "range_end");
    text += "\t" + (end.empty() ? key : range_text(key, end));
    text += !key.empty() && end == prefix_range_end(key) ? " (prefix " + key + ")\n" : "\n";
  }
  return text;
}

}  // namespace

std::optional<std::string> read_auth_words(const std::vector<std::string>& words, CliCommand& command) {
  api::AuthRequest& request = command.auth;
  if (words.empty()) return std::nullopt;
  switch (request.method) {
    case AuthMethod::user_add: {
      const auto colon = request.password.empty() && !request.has_no_password ? words[0].find(':') : std::string::npos;
      request.name = words[0].substr(0, colon);
      if (colon != std::string::npos) request.password = words[0].substr(colon + 1);
      return std::nullopt;
    }
    case AuthMethod::user_grant_role:
    case AuthMethod::user_revoke_role:
      (request.method == AuthMethod::user_grant_role ? request.user : request.name) = words[0];
      request.role = words[1];
      return std::nullopt;
    case AuthMethod::role_get:
    case AuthMethod::role_delete:
    case AuthMethod::role_revoke_permission:
      request.role = words[0];
      return words.size() > 1 ? read_permitted_range(words, 1, command) : std::nullopt;
    case AuthMethod::role_grant_permission: {
      request.name = words[0];
      const auto name = std::ranges::find(api::access_names, options::folded(words[1]), options::folded);
      if (name == api::access_names.end()) return "\"" + words[1] + "\" is not read, write or readwrite";
      auto problem = read_permitted_range(words, 2, command);
      request.permission = {static_cast<kv::Access>(name - api::access_names.begin()), request.key, request.range_end};
      return problem;
    }
    default:
      request.name = words[0];
      return std::nullopt;
  }
}

CliRequest make_auth_request(const api::AuthRequest& request) {
  const auto path = std::ranges::find_if(
      api::gateway_paths(), [&](const auto& row) { return api::auth_method_of(row.name) == request.method; });
  const bool only_reads =
      path->path.ends_with("/get") || path->path.ends_with("/list") || request.method == AuthMethod::status;
  CliRequest made{std::string(path->path), "", !only_reads};
  api::JsonWriter json(made.body);
  json.begin_object();
  json.string_field("name", request.name);
  json.string_field("user", request.user);
  json.string_field("role", request.role);
  json.string_field("password", request.password);
  if (request.has_no_password) json.key("options").begin_object().key("no_password").boolean(true).end_object();
  if (request.permission)
    json.key("perm").begin_object().key("permType").number(static_cast<std::uint64_t>(request.permission->access));
  json.bytes_field("key", request.key);
  json.bytes_field("range_end", request.range_end);
  if (request.permission) json.end_object();
  json.end_object();
  return made;
}

std::vector<std::string> names_in(const boost::json::object& answer, std::string_view key) {
  std::vector<std::string> names;
  const boost::json::array* list = array_of(answer, key);
  for (const auto& value : list != nullptr ? *list : boost::json::array()) {
    if (value.is_string()) names.emplace_back(value.get_string());
  }
  return names;
}

std::string auth_lines(const api::AuthRequest& request, const boost::json::object& answer) {
  const std::string user = user_of(request);
  const std::string role = role_of(request);
  const auto each = [&](std::string_view key, const std::string& before, const std::string& after) {
    std::string text;
    for (const std::string& name : names_in(answer, key)) text += before + name + after;
    return text;
  };
  switch (request.method) {
    case AuthMethod::enable:
      return "Authentication Enabled\n";
    case AuthMethod::disable:
      return "Authentication Disabled\n";
    case AuthMethod::status:
      return std::string("Authentication Status: ") + (base::flag_of(answer, "enabled") ? "true" : "false") +
             "\nAuthRevision: " + std::to_string(id_of(answer, "authRevision")) + "\n";
    case AuthMethod::user_add:
      return "User " + user + " created\n";
    case AuthMethod::user_get:
      return "User: " + user + "\nRoles:" + each("roles", " ", "") + "\n";
    case AuthMethod::user_list:
      return each("users", "", "\n");
    case AuthMethod::user_delete:
      return "User " + user + " deleted\n";
    case AuthMethod::user_change_password:
      return "Password updated\n";
    case AuthMethod::user_grant_role:
      return "Role " + role + " is granted to user " + user + "\n";
    case AuthMethod::user_revoke_role:
      return "Role " + role + " is revoked from user " + user + "\n";
    case AuthMethod::role_add:
      return "Role " + role + " created\n";
    case AuthMethod::role_get:
      return "Role " + role + "\nKV Read:\n" + permission_lines(answer, kv::Access::read) + "KV Write:\n" +
             permission_lines(answer, kv::Access::write);
    case AuthMethod::role_list:
      return each("roles", "", "\n");
    case AuthMethod::role_delete:
      return "Role " + role + " deleted\n";
    case AuthMethod::role_grant_permission:
      return "Role " + role + " updated\n";
    case AuthMethod::role_revoke_permission:
      return "Permission of " +
             (request.range_end.empty() ? "key " + request.key
                                        : "range " + range_text(request.key, request.range_end)) +
             " is revoked from role " + role + "\n";
    case AuthMethod::authenticate:
      break;
  }
  return {};
}

}  // namespace whitewater::cli
