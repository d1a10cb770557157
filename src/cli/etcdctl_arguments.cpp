#include "cli/etcdctl_arguments.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <charconv>
#include <span>
#include <utility>

#include "cli/auth_text.hpp"
#include "cli/common_flags.hpp"
#include "options/command_line.hpp"

namespace whitewater::cli {
namespace {

struct EtcdctlVerb {
  CliVerb verb;
  std::string_view group;  // "lease" of "lease grant"
  std::string_view name;
  std::string_view arguments;  // as the help shows them
  std::size_t words_min;
  std::size_t words_max;
  const char* text;
  const char* examples;
  api::AuthMethod method{};  // of CliVerb::auth
};

constexpr std::size_t any_count = 1'000'000;

constexpr EtcdctlVerb etcdctl_verbs[] = {
    {CliVerb::watch, "", "watch", "KEY [RANGE_END] [-- COMMAND...]", 1, 2,
     "Prints each change of a key or a range of keys, until Ctrl-C.",
     "Examples:\n  whitewater watch greeting\n  whitewater watch --prefix /users/ --rev 7       (the history since "
     "revision 7 first)\n  whitewater watch greeting -- sh -c 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY'\n"
     "When its member stops, the watch goes on at the next endpoint; no event is lost or repeated."},
    {CliVerb::txn, "", "txn", "", 0, 0,
     "Carries out requests from standard input together, or others if a condition fails.",
     "Standard input has three parts, each with an empty line at its end: conditions, requests if all of them hold,\n"
     "requests otherwise. Conditions compare value, version, create, mod or lease with =, !=, < or >.\n"
     "Example:\n  whitewater txn <<END\n  value(\"door\") = \"closed\"\n\n  put door open\n  get --prefix room/\n\n"
     "  get door\n\n  END"},
    {CliVerb::compaction, "", "compaction", "REVISION", 1, 1, "Removes the history before a revision.",
     "Values that are current stay. Watches and reads of earlier revisions are refused afterwards.\n"
     "Example:\n  whitewater compaction 1000"},
    {CliVerb::compaction, "", "compact", "REVISION", 1, 1, "Removes the history before a revision.",
     "Values that are current stay. Watches and reads of earlier revisions are refused afterwards.\n"
     "Example:\n  whitewater compact 1000"},
    {CliVerb::alarm_list, "alarm", "list", "", 0, 0, "Shows the alarms that hold.",
     "Example:\n  whitewater alarm list"},
    {CliVerb::alarm_disarm, "alarm", "disarm", "", 0, 0, "Ends every alarm and shows which ones there were.",
     "Example:\n  whitewater alarm disarm       (after the cause is gone)"},
    {CliVerb::lease_grant, "lease", "grant", "SECONDS", 1, 1,
     "Makes a lease. Its keys are deleted unless somebody keeps it alive.",
     "Example:\n  whitewater lease grant 60\n  whitewater put --lease 32695410dcc0ca06 session/1 open"},
    {CliVerb::lease_revoke, "lease", "revoke", "ID", 1, 1, "Ends a lease now and deletes its keys.",
     "Example:\n  whitewater lease revoke 32695410dcc0ca06"},
    {CliVerb::lease_time_to_live, "lease", "timetolive", "ID", 1, 1, "Shows how long a lease still holds.",
     "Example:\n  whitewater lease timetolive 32695410dcc0ca06 --keys"},
    {CliVerb::lease_list, "lease", "list", "", 0, any_count, "Shows the ids of all leases.",
     "Example:\n  whitewater lease list"},
    {CliVerb::lease_keep_alive, "lease", "keep-alive", "ID", 1, 1, "Renews a lease again and again, until Ctrl-C.",
     "Examples:\n  whitewater lease keep-alive 32695410dcc0ca06\n"
     "  whitewater lease keep-alive --once 32695410dcc0ca06       (for a timer of your own)"},
    {CliVerb::lock, "", "lock", "NAME [COMMAND...]", 1, any_count,
     "Waits for a lock, then runs a command or holds the lock until Ctrl-C.",
     "Examples:\n  whitewater lock backup -- tar -czf /backup/data.tar.gz /data\n"
     "  whitewater lock backup       (prints its key once it is held)\n"
     "The exit code is that of the command. The lock works together with that of etcd's clients."},
    {CliVerb::elect, "", "elect", "NAME [PROPOSAL]", 1, 2,
     "Stands for election: prints the proposal once it has won, and holds the office until Ctrl-C.",
     "Examples:\n  whitewater elect scheduler \"$HOSTNAME\"\n"
     "  whitewater elect --listen scheduler       (prints each one who wins)"},
    {CliVerb::auth, "auth", "enable", "", 0, 0,
     "From now on clients need a user. The user root must exist, with the role root.",
     "Example:\n  whitewater auth enable", api::AuthMethod::enable},
    {CliVerb::auth, "auth", "disable", "", 0, 0, "Lets everybody in again. Users and roles stay.",
     "Example:\n  whitewater auth disable --user root", api::AuthMethod::disable},
    {CliVerb::auth, "auth", "status", "", 0, 0, "Shows whether clients need a user.",
     "Example:\n  whitewater auth status --user root", api::AuthMethod::status},
    {CliVerb::auth, "user", "add", "NAME", 1, 1, "Adds a user, and asks for its password.",
     "Example:\n  whitewater user add shop\n  whitewater user add shop --interactive=false < password.txt",
     api::AuthMethod::user_add},
    {CliVerb::auth, "user", "delete", "NAME", 1, 1, "Deletes a user.", "Example:\n  whitewater user delete shop",
     api::AuthMethod::user_delete},
    {CliVerb::auth, "user", "get", "NAME", 1, 1, "Shows the roles of a user.", "Example:\n  whitewater user get shop",
     api::AuthMethod::user_get},
    {CliVerb::auth, "user", "list", "", 0, 0, "Shows all users.", "Example:\n  whitewater user list",
     api::AuthMethod::user_list},
    {CliVerb::auth, "user", "passwd", "NAME", 1, 1, "Changes a password. Logins with the old one end.",
     "Example:\n  whitewater user passwd root", api::AuthMethod::user_change_password},
    {CliVerb::auth, "user", "grant-role", "NAME ROLE", 2, 2, "Gives a role to a user.",
     "Example:\n  whitewater user grant-role shop orders", api::AuthMethod::user_grant_role},
    {CliVerb::auth, "user", "revoke-role", "NAME ROLE", 2, 2, "Takes a role from a user.",
     "Example:\n  whitewater user revoke-role shop orders", api::AuthMethod::user_revoke_role},
    {CliVerb::auth, "role", "add", "ROLE", 1, 1, "Adds a role without permissions.",
     "Example:\n  whitewater role add orders", api::AuthMethod::role_add},
    {CliVerb::auth, "role", "delete", "ROLE", 1, 1, "Deletes a role, and takes it from its users.",
     "Example:\n  whitewater role delete orders", api::AuthMethod::role_delete},
    {CliVerb::auth, "role", "get", "ROLE", 1, 1, "Shows the permissions of a role.",
     "Example:\n  whitewater role get orders", api::AuthMethod::role_get},
    {CliVerb::auth, "role", "list", "", 0, 0, "Shows all roles.", "Example:\n  whitewater role list",
     api::AuthMethod::role_list},
    {CliVerb::auth, "role", "grant-permission", "ROLE read|write|readwrite KEY [RANGE_END]", 3, 4,
     "Lets a role read or write keys.",
     "Example:\n  whitewater role grant-permission orders readwrite /orders/ --prefix",
     api::AuthMethod::role_grant_permission},
    {CliVerb::auth, "role", "revoke-permission", "ROLE KEY [RANGE_END]", 2, 3,
     "Takes back a permission, by the keys that it was granted for.",
     "Example:\n  whitewater role revoke-permission orders /orders/ --prefix", api::AuthMethod::role_revoke_permission},
    {CliVerb::peers_status, "peers", "status", "", 0, 0, "Shows whether members must use TLS with each other.",
     "Example:\n  whitewater peers status"},
    {CliVerb::peers_open, "peers", "open", "", 0, 0,
     "Lets members use plain text for an hour: before a rollback to a version without TLS.",
     "Example:\n  whitewater peers open --peer-secret-file secret"},
    {CliVerb::peers_close, "peers", "close", "", 0, 0, "Ends that hour now.",
     "Example:\n  whitewater peers close --peer-secret-file secret"},
};

CliText wrong_line(const std::string& problem, const std::string& command, EtcdctlExit exit) {
  return {true, try_help(problem, command), static_cast<int>(exit)};
}

std::string full_name(const EtcdctlVerb& verb) {
  return std::string(verb.group) + (verb.group.empty() ? "" : " ") + std::string(verb.name);
}

// Of the flags of all commands.
constexpr std::string_view flags_with_value[] = {
    "--endpoints",        "--output",         "--timeout",       "-w",
    "--write-out",        "--cacert",         "--cert",          "--key",
    "--tls-server-name",  "--user",           "--password",      "--password-file",
    "--peer-secret-file", "--peer-cert-file", "--peer-key-file", "--peer-trusted-ca-file"};

// Where the command's name stands: behind flags that are written before it.
std::size_t verb_position(const std::vector<std::string>& arguments) {
  std::size_t at = 0;
  while (at < arguments.size() && arguments[at].starts_with('-') && arguments[at] != "--") {
    at += std::ranges::find(flags_with_value, arguments[at]) != std::end(flags_with_value) ? 2 : 1;
  }
  return at;
}

CliText group_help(std::string_view group) {
  std::string text = "Usage: whitewater " + std::string(group) + " COMMAND\n\nCommands:\n";
  for (const EtcdctlVerb& verb : etcdctl_verbs) {
    if (verb.group != group) continue;
    std::string line = "  " + std::string(verb.name) + " " + std::string(verb.arguments);
    line.resize(std::max<std::size_t>(line.size() + 2, 18), ' ');
    text.append(line).append(verb.text).append("\n");
  }
  return {false, text + "\nwhitewater " + std::string(group) + " COMMAND --help shows an example.\n"};
}

// CLI11 knows only the flags of these commands.
std::string help_with_arguments(const EtcdctlVerb& verb, std::string help) {
  const auto begin = help.find("Usage:");
  if (begin == std::string::npos || verb.arguments.empty()) return help;
  return help.insert(std::min(help.find('\n', begin), help.size()), " " + std::string(verb.arguments));
}

struct EtcdctlValues {
  CommonValues common;
  std::string revision = "0";
  std::string ttl = "10";
};

void add_auth_flags(CLI::App& app, CliCommand& command) {
  using enum api::AuthMethod;
  const api::AuthMethod method = command.auth.method;
  if (method == user_add || method == user_change_password) {
    command.is_interactive = true;
    app.add_flag("--interactive", command.is_interactive, "=false: read the password from standard input");
  }
  if (method == user_add) {
    app.add_flag("--no-password", command.auth.has_no_password, "the user proves itself by a certificate alone");
    app.add_option("--new-user-password", command.auth.password, "the password")->type_name("TEXT");
  }
  if (method == user_get) app.add_flag("--detail", command.with_keys, "show the permissions of the roles, too");
  if (method == role_grant_permission || method == role_revoke_permission) {
    app.add_flag("--prefix", command.prefix, "every key that starts with KEY");
    app.add_flag("--from-key", command.from_key, "every key from KEY on");
  }
}

void add_own_flags(CLI::App& app, EtcdctlValues& values, CliCommand& command) {
  switch (command.verb) {
    case CliVerb::watch:
      app.add_flag("--prefix", command.prefix, "every key that starts with KEY");
      app.add_option("--rev", values.revision, "begin with the changes of this revision; 0: from now on")
          ->type_name("N");
      app.add_flag("--prev-kv", command.prev_kv, "print the key and the value before each change, too");
      app.add_flag("--progress-notify", command.progress_notify, "print now and then how far the watch has come");
      app.add_flag("-i,--interactive", command.is_interactive,
                   "read lines from standard input: \"watch KEY ...\" begins a watch, \"progress\" asks for progress");
      break;
    case CliVerb::txn:
      app.add_flag("-i,--interactive", command.is_interactive, "say what the next lines are for");
      break;
    case CliVerb::compaction:
      app.add_flag("--physical", command.is_physical, "wait until the history is gone from the disk");
      break;
    case CliVerb::lease_time_to_live:
      app.add_flag("--keys", command.with_keys, "show the keys of the lease, too");
      break;
    case CliVerb::lease_keep_alive:
      app.add_flag("--once", command.is_once, "renew it once");
      break;
    case CliVerb::lock:
      app.add_option("--ttl", values.ttl, "seconds until the lock is free after this process or its machine has died")
          ->capture_default_str()
          ->type_name("N");
      break;
    case CliVerb::auth:
      return add_auth_flags(app, command);
    case CliVerb::elect:
      app.add_flag("-l,--listen", command.is_listening, "only watch who wins");
      break;
    default:
      break;
  }
}

std::optional<std::int64_t> read_signed(std::string_view text) {
  std::int64_t number = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), number);
  if (text.empty() || read.ec != std::errc() || read.ptr != text.data() + text.size()) return std::nullopt;
  return number;
}

struct Wrong {
  std::string problem;
  EtcdctlExit exit = EtcdctlExit::usage;
};

std::optional<Wrong> read_lease_word(const std::string& word, CliCommand& command) {
  const auto id = read_lease_id(word);
  if (!id) return Wrong{"ID: \"" + word + "\" is not the hexadecimal id that whitewater lease list prints"};
  command.lease = *id;
  return std::nullopt;
}

std::optional<Wrong> read_watch_range(const std::vector<std::string>& words, CliCommand& command) {
  if (words.size() > 1 && command.prefix) return Wrong{"RANGE_END: --prefix has an end already; leave one out"};
  command.key = words.front();
  if (words.size() > 1) command.range_end = words.back();
  return std::nullopt;
}

std::optional<Wrong> read_elect_words(const std::vector<std::string>& words, CliCommand& command) {
  if (words.size() == 1 && !command.is_listening) return Wrong{"PROPOSAL is required; to watch only, add --listen"};
  if (words.size() == 2 && command.is_listening) return Wrong{"--listen only watches; leave the proposal out"};
  command.key = words.front();
  if (words.size() > 1) command.value = words.back();
  return std::nullopt;
}

// `words`: the arguments that are no flags. Their number is right.
std::optional<Wrong> read_etcdctl_words(const std::vector<std::string>& words, CliCommand& command) {
  switch (command.verb) {
    case CliVerb::watch:
      return command.is_interactive ? std::nullopt : read_watch_range(words, command);
    case CliVerb::compaction: {
      const auto revision = read_signed(words.front());
      if (!revision) return Wrong{"REVISION: \"" + words.front() + "\" is not a number", EtcdctlExit::error};
      command.revision = *revision;
      return std::nullopt;
    }
    case CliVerb::lease_grant: {
      const auto seconds = read_signed(words.front());
      if (!seconds) return Wrong{"SECONDS: \"" + words.front() + "\" is not a number"};
      command.ttl_seconds = *seconds;
      return std::nullopt;
    }
    case CliVerb::lease_revoke:
    case CliVerb::lease_time_to_live:
    case CliVerb::lease_keep_alive:
      return read_lease_word(words.front(), command);
    case CliVerb::lock:
      command.key = words.front();
      command.child.assign(words.begin() + 1, words.end());
      return std::nullopt;
    case CliVerb::elect:
      return read_elect_words(words, command);
    case CliVerb::auth:
      if (auto problem = read_auth_words(words, command)) return Wrong{std::move(*problem)};
      return std::nullopt;
    default:
      return std::nullopt;
  }
}

std::optional<Wrong> read_etcdctl_values(const EtcdctlValues& values, const Environment& environment,
                                         CliCommand& command) {
  if (auto problem = read_endpoints(values.common, environment, command)) return Wrong{*problem};
  if (auto problem = read_output(values.common, environment, command)) return Wrong{*problem, EtcdctlExit::feature};
  if (command.output == CliOutput::table) {
    if (!values.common.output.empty()) return Wrong{"--output: this command has no table", EtcdctlExit::feature};
    command.output = CliOutput::simple;  // the variable is for all commands
  }
  if (auto problem = read_timeout(values.common, command)) return Wrong{*problem, EtcdctlExit::error};
  const auto revision = read_signed(values.revision);
  if (!revision) return Wrong{"--rev: \"" + values.revision + "\" is not a revision", EtcdctlExit::error};
  if (command.verb == CliVerb::watch) command.revision = *revision;
  const auto ttl = read_signed(values.ttl);
  if (!ttl) return Wrong{"--ttl: \"" + values.ttl + "\" is not a number of seconds", EtcdctlExit::error};
  if (command.verb == CliVerb::lock) command.ttl_seconds = *ttl;
  if (command.verb == CliVerb::elect) command.ttl_seconds = elect_ttl_seconds;
  return std::nullopt;
}

// `line`: the arguments without the command's name, up to "--". `tail`: those behind it; nullopt without "--".
std::variant<CliCommand, CliText> parse_etcdctl_line(const EtcdctlVerb& verb, const std::vector<std::string>& line,
                                                     const std::optional<std::vector<std::string>>& tail,
                                                     const Environment& environment) {
  const std::string name = full_name(verb);
  CliCommand command;
  command.verb = verb.verb;
  command.auth.method = verb.method;
  EtcdctlValues values;
  CLI::App app(verb.text, "whitewater " + name);
  app.footer(verb.examples);
  add_common_flags(app, values.common);
  add_write_out(app, values.common);
  app.get_option("--output")->description("simple, or json: the API's own answer (env: WHITEWATER_OUTPUT)");
  const bool is_long = verb.verb == CliVerb::watch || verb.verb == CliVerb::lease_keep_alive ||
                       verb.verb == CliVerb::lock || verb.verb == CliVerb::elect;
  if (is_long)
    app.get_option("--timeout")->description("longest time for one request; the command itself has no limit");
  add_own_flags(app, values, command);
  app.allow_extras();
  try {
    options::parse_command_line(app, line);
  } catch (const CLI::CallForHelp&) {
    return CliText{false, help_with_arguments(verb, app.help())};
  } catch (const CLI::ParseError& problem) {
    return wrong_line(problem.what(), name, EtcdctlExit::error);
  }
  std::vector<std::string> words = app.remaining();
  for (const std::string& word : words) {
    if (word.size() < 2 || !word.starts_with('-')) continue;
    return wrong_line("there is no flag " + word + "; if it is an argument, write -- before it", name,
                      EtcdctlExit::error);
  }
  if (verb.verb == CliVerb::watch) {
    if (tail && tail->empty()) return wrong_line("-- is followed by the command to run", name, EtcdctlExit::usage);
    command.child = tail.value_or(std::vector<std::string>{});
  } else if (tail) {
    words.insert(words.end(), tail->begin(), tail->end());
  }
  const bool reads_words = command.is_interactive && command.verb != CliVerb::auth;
  if (!reads_words && (words.size() < verb.words_min || words.size() > verb.words_max)) {
    const std::string wanted = verb.arguments.empty() ? "no arguments" : std::string(verb.arguments);
    return wrong_line("wrong number of arguments; the command takes " + wanted, name, EtcdctlExit::usage);
  }
  if (command.verb == CliVerb::txn && !words.empty()) {
    return wrong_line("txn takes no arguments; it reads standard input", name, EtcdctlExit::usage);
  }
  auto wrong = read_etcdctl_values(values, environment, command);
  if (!wrong) wrong = read_etcdctl_words(words, command);
  if (wrong) return wrong_line(wrong->problem, name, wrong->exit);
  return command;
}

}  // namespace

std::optional<std::variant<CliCommand, CliText>> parse_etcdctl_command(
    const std::vector<std::string>& arguments, const std::map<std::string, std::string>& environment) {
  const std::size_t at = verb_position(arguments);
  if (at >= arguments.size()) return std::nullopt;
  const std::string& first = arguments[at];
  const std::string second = at + 1 < arguments.size() ? arguments[at + 1] : "";
  const auto* verb = std::ranges::find_if(etcdctl_verbs, [&](const EtcdctlVerb& known) {
    return known.group.empty() ? known.name == first : known.group == first && known.name == second;
  });
  if (verb == std::end(etcdctl_verbs)) {
    const bool is_group = std::ranges::any_of(etcdctl_verbs, [&](const auto& v) { return v.group == first; });
    if (!is_group) return std::nullopt;
    if (second.empty() || second.starts_with('-')) return group_help(first);
    return wrong_line("unknown command \"" + first + " " + second + "\"", first, EtcdctlExit::error);
  }
  std::vector<std::string> line(arguments.begin(), arguments.begin() + static_cast<std::ptrdiff_t>(at));
  const auto rest = arguments.begin() + static_cast<std::ptrdiff_t>(at + (verb->group.empty() ? 1 : 2));
  const auto mark = std::find(rest, arguments.end(), "--");
  line.insert(line.end(), rest, mark);
  std::optional<std::vector<std::string>> tail;
  if (mark != arguments.end()) tail.emplace(mark + 1, arguments.end());
  return parse_etcdctl_line(*verb, std::move(line), tail, environment);
}

std::variant<CliCommand, CliText> parse_watch_words(const std::vector<std::string>& words) {
  return *parse_etcdctl_command(words, {});
}

}  // namespace whitewater::cli
