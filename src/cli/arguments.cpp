#include "cli/arguments.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <optional>
#include <utility>

#include "cli/common_flags.hpp"
#include "cli/data_flags.hpp"
#include "cli/etcdctl_arguments.hpp"
#include "options/command_line.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

constexpr std::uint64_t members_max = 64;

// The values that CLI11 fills in. They become a CliCommand once the whole line is known to be valid.
struct RawLine {
  CommonValues common;
  DataValues data;
  std::string scale_to;
  std::string members_wanted;
  CliCommand command;
};

struct Verbs {
  CLI::App* put;
  CLI::App* get;
  CLI::App* del;
  CLI::App* members;
  CLI::App* member;
  CLI::App* member_add;
  CLI::App* member_remove;
  CLI::App* member_promote;
  CLI::App* membership;
  CLI::App* scale;
  CLI::App* drain;
  CLI::App* status;
  CLI::App* doctor;
  CLI::App* version;
};

Verbs add_verbs(CLI::App& app, RawLine& raw) {
  Verbs verbs{};
  CliCommand& command = raw.command;
  const auto verb = [&](const char* name, const char* text, const char* examples) {
    CLI::App* sub = app.add_subcommand(name, text);
    sub->footer(examples);
    add_common_flags(*sub, raw.common);
    return sub;
  };
  verbs.put = verb("put", "Writes a value under a key. VALUE \"-\" reads it from standard input.",
                   "Examples:\n  whitewater put greeting hello\n  whitewater put config - <config.json\n"
                   "  whitewater put delta -- -5        (a value that starts with a dash)\n"
                   "Exit code 5 means: sent, no clear answer; read the key to see whether it was applied.");
  add_put_flags(*verbs.put, raw.data, command);
  add_write_out(*verbs.put, raw.common);

  verbs.get =
      verb("get", "Reads a key, or all keys that start with a prefix: a line with the key, a line with the value.",
           "Examples:\n  whitewater get greeting\n  whitewater get --prefix /users/ --limit 10\n"
           "  whitewater get --prefix '' --count-only       (how many keys there are)\n"
           "  whitewater get greeting --rev 7 --output json\n"
           "  whitewater get greeting --expect hello        (for scripts)\n"
           "Exit code 1: no such key, or another value than --expect.");
  add_get_flags(*verbs.get, raw.data, command);
  add_write_out(*verbs.get, raw.common);
  verbs.get->add_option("--expect", command.value_expected, "exit code 1 unless the key holds exactly this value")
      ->type_name("VALUE");

  verbs.del =
      verb("del", "Deletes a key, or all keys that start with a prefix; prints how many were deleted.",
           "Examples:\n  whitewater del greeting\n  whitewater del --prefix /users/\nExit code 1: nothing to delete.");
  add_del_flags(*verbs.del, raw.data, command);
  add_write_out(*verbs.del, raw.common);

  verbs.members = verb("members", "Shows the members of the cluster, as the first endpoint that answers sees them.",
                       "Examples:\n  whitewater members\n  whitewater members --output json");
  verbs.member = app.add_subcommand("member", "Changes who is a member.");
  verbs.member->require_subcommand(1);
  const auto change = [&](const char* name, const char* text, const char* what, const char* examples) {
    CLI::App* sub = verbs.member->add_subcommand(name, text);
    sub->footer(examples);
    add_common_flags(*sub, raw.common);
    sub->add_option(what, command.member)->required();
    return sub;
  };
  verbs.member_add = change(
      "add", "Asks the process at an address to join. It is a learner until it has caught up, then it votes.",
      "ADDRESS",
      "Members that find each other by discovery join without this.\nExample:\n  whitewater member add 10.0.0.9:8090");
  verbs.member_remove = change("remove", "Removes a member, by name or id. Its process ends.", "MEMBER",
                               "Refused when the members that answer would be no majority afterwards.\n"
                               "Examples:\n  whitewater member remove whitewater-4\n"
                               "  whitewater member remove 8f3a00c1d2e4b596");
  verbs.member_promote = change("promote", "Gives a learner a vote now, by name or id.", "MEMBER",
                                "Learners that keep up get theirs by themselves.\n"
                                "Example:\n  whitewater member promote whitewater-3");
  verbs.membership = app.add_subcommand("membership", "What changed in the membership.");
  verbs.membership->require_subcommand(1);
  CLI::App* history = verbs.membership->add_subcommand(
      "history",
      "Who joined, was promoted, demoted or removed, when and why, as the first endpoint that answers saw it.");
  add_common_flags(*history, raw.common);
  verbs.scale = verb("scale", "Takes members out, highest ordinal first, one at a time, before their pods are removed.",
                     "Examples:\n  whitewater scale --to 3 && kubectl scale statefulset whitewater --replicas=3\n"
                     "To grow, start more members: they join by themselves. --timeout is for each step.");
  verbs.scale->add_option("--to", raw.scale_to, "members that stay: the pods of a StatefulSet with N replicas")
      ->type_name("N")
      ->required();
  verbs.drain = verb("drain", "Prepares the member for its stop: not ready any more, leadership handed over.",
                     "For a preStop hook; a restart ends it.\nExample:\n  whitewater drain --timeout 30s");
  verbs.status = verb("status", "Asks every endpoint for its own state.",
                      "Examples:\n  whitewater status --endpoints 10.0.0.1:8090,10.0.0.2:8090\n"
                      "Exit code 3: an endpoint did not answer.");
  verbs.doctor = verb("doctor", "Explains why a member is not ready, and what would hurt later: cause and next step.",
                      "Examples:\n  whitewater doctor\n  kubectl exec whitewater-2 -- whitewater doctor\n"
                      "  whitewater doctor --members 3        (a problem unless there are exactly three)\n"
                      "Exit code 1: there is a problem. 3: an endpoint did not answer; what can be said without it "
                      "is printed.");
  verbs.doctor
      ->add_option("--members", raw.members_wanted, "a problem unless there are exactly N, all voting, with one leader")
      ->type_name("N");
  verbs.version = verb("version", "Prints the version of this executable.", "");
  return verbs;
}

CliVerb verb_of(const Verbs& verbs, const CLI::App& chosen) {
  if (&chosen == verbs.member) {
    if (verbs.member->got_subcommand(verbs.member_add)) return CliVerb::member_add;
    return verbs.member->got_subcommand(verbs.member_remove) ? CliVerb::member_remove : CliVerb::member_promote;
  }
  const std::pair<const CLI::App*, CliVerb> table[] = {
      {verbs.put, CliVerb::put},      {verbs.get, CliVerb::get},
      {verbs.del, CliVerb::del},      {verbs.members, CliVerb::members},
      {verbs.scale, CliVerb::scale},  {verbs.membership, CliVerb::membership_history},
      {verbs.drain, CliVerb::drain},  {verbs.status, CliVerb::status},
      {verbs.doctor, CliVerb::doctor}};
  for (const auto& [app, verb] : table) {
    if (app == &chosen) return verb;
  }
  return CliVerb::version;
}

std::optional<std::string> read_numbers(const RawLine& raw, CliCommand& command) {
  if (command.verb == CliVerb::scale) {
    const auto members = options::parse_count(raw.scale_to);
    if (!members || *members == 0 || *members > members_max) {
      return "--to: \"" + raw.scale_to + "\" is not a number from 1 to 64";
    }
    command.scale_to = static_cast<std::uint32_t>(*members);
  }
  if (!raw.members_wanted.empty()) {
    const auto members = options::parse_count(raw.members_wanted);
    if (!members || *members == 0 || *members > members_max) {
      return "--members: \"" + raw.members_wanted + "\" is not a number from 1 to 64";
    }
    command.members_wanted = static_cast<std::uint32_t>(*members);
  }
  return std::nullopt;
}

std::optional<std::string> read_data(const RawLine& raw, CliCommand& command) {
  if (!raw.data.key) return std::nullopt;
  if (auto problem = read_data_values(raw.data, command)) return problem;
  if (command.value_expected &&
      (command.prefix || command.from_key || command.range_end || command.keys_only || command.count_only)) {
    return "--expect: is for the value of one key; leave --prefix, --keys-only and --count-only out";
  }
  return std::nullopt;
}

// The word that was probably meant as a command, when CLI11 cannot parse the line.
std::optional<std::string> unknown_command(const std::vector<std::string>& arguments) {
  static const std::vector<std::string> commands{
      "serve",      "put",    "get",      "del",  "members", "member",   "membership", "scale",  "drain",
      "status",     "config", "discover", "log",  "doctor",  "version",  "watch",      "txn",    "compact",
      "compaction", "alarm",  "lease",    "lock", "elect",   "snapshot", "restore",    "backup", "force-new-cluster"};
  const auto word = std::find_if(arguments.begin(), arguments.end(), [](const auto& a) { return !a.starts_with('-'); });
  if (word == arguments.end() || std::find(commands.begin(), commands.end(), *word) != commands.end())
    return std::nullopt;
  const auto nearest = options::nearest_name(*word, commands);
  return "unknown command \"" + *word + "\"" + (nearest ? "; did you mean " + *nearest + "?" : "");
}

}  // namespace

std::variant<CliCommand, CliText> parse_cli(const std::vector<std::string>& arguments,
                                            const std::map<std::string, std::string>& environment) {
  if (auto parsed = parse_etcdctl_command(arguments, environment)) return std::move(*parsed);
  RawLine raw;
  CLI::App app("", "whitewater");
  const Verbs verbs = add_verbs(app, raw);
  app.set_help_flag();
  bool help_wanted = false;
  app.add_flag("-h,--help", help_wanted);
  add_common_flags(app, raw.common);
  app.require_subcommand(0, 1);
  CLI::App* chosen = nullptr;
  const auto chosen_verb = [&] { return app.get_subcommands().empty() ? nullptr : app.get_subcommands().front(); };
  try {
    options::parse_command_line(app, arguments);
    chosen = chosen_verb();
  } catch (const CLI::CallForHelp&) {
    return CliText{false, chosen_verb() != nullptr ? chosen_verb()->help("whitewater") : cli_help()};
  } catch (const CLI::ParseError& problem) {
    const auto unknown = chosen_verb() == nullptr ? unknown_command(arguments) : std::nullopt;
    return CliText{true, try_help(unknown.value_or(problem.what()), chosen_verb() ? chosen_verb()->get_name() : "")};
  }
  if (chosen == nullptr) return CliText{!help_wanted, cli_help()};

  CliCommand& command = raw.command;
  command.verb = verb_of(verbs, *chosen);
  for (const auto& problem :
       {read_endpoints(raw.common, environment, command), read_output(raw.common, environment, command),
        read_timeout(raw.common, command), read_numbers(raw, command), read_data(raw, command)}) {
    if (problem) return CliText{true, try_help(*problem, chosen->get_name())};
  }
  return command;
}

std::string cli_help() {
  return R"(whitewater: a replicated, linearizable key-value store that forms its own cluster

Usage: whitewater COMMAND [flags]

Data
  put KEY VALUE       write a value ("-": from standard input)
  get KEY             read a key; --prefix, --rev N, --limit N, --keys-only, --value-only, --count-only, --serializable,
                      --expect VALUE (exit code 1 unless it is that)
  del KEY             delete a key; --prefix
  watch KEY           print each change; --prefix, --rev N, -- COMMAND runs for each
  txn                 several requests together, if conditions hold; from standard input
  compact REVISION    remove the history before a revision
  lease COMMAND       keys that end by themselves: grant, revoke, timetolive, list, keep-alive
  lock NAME           wait for a lock, then run a command or hold it until Ctrl-C
  elect NAME VALUE    the same for an office that shows its holder; --listen

Cluster
  members             the members: name, id, role, term, commit index, address, log strategy, reactor
  member add ADDRESS  ask a process to join; member remove NAME, member promote NAME
  membership history  who joined, was promoted or removed, when and why
  scale --to N        take the members with ordinals from N on out, before their pods are removed
  drain               prepare a member for its stop: not ready any more, leadership handed over
  status              each endpoint's own state
  doctor              why a member is not ready, and the next step; exit code 1: there is a problem; --members N
  alarm list|disarm   what stops writes on every member

Backup
  snapshot save FILE  save everything as etcd's snapshot file; snapshot status FILE checks one
  backup --to DIR     keep a folder from which any recent revision can be restored
  snapshot restore    make the data of a new cluster from a file or such a folder; --revision N, --time T
  force-new-cluster   the majority is gone for good: make a new cluster of the member beside

Access
  user COMMAND        add, delete, get, list, passwd, grant-role, revoke-role
  role COMMAND        add, delete, get, list, grant-permission, revoke-permission
  auth COMMAND        whether clients need a user: enable, disable, status
  peers COMMAND       whether members must use TLS with each other: status, open, close
  create-secret NAME  in a pod: make a Kubernetes Secret for the members, unless it exists

Member
  serve               run a member (whitewater serve --help lists its options)
  config              the options in force, and where each came from
  discover            what each way of finding peers sees now; --method, --min N, --timeout T, --output FILE
  log dump            print the Raft log of a stopped member; --data-dir DIR, --from INDEX, --to INDEX

  version             version of this executable
  --help              this text; COMMAND --help tells more

Flags of the client commands
  --endpoints LIST    host:port,... to talk to (default WHITEWATER_ENDPOINTS, else 127.0.0.1:8090); the next one is tried
                      when that is safe: for reads always, for writes only if nothing can have been changed
  --output FORM       simple, table or json (default WHITEWATER_OUTPUT; json is the API's own answer)
  --timeout TIME      longest time for the whole command (default 10s)
  --cacert FILE       authority of the servers' certificates; with it, with --cert FILE and --key FILE, or with https://
                      before an endpoint, the connection has TLS (COMMAND --help lists all flags of TLS)
  --user NAME         log in; the password comes from --password-file FILE, WHITEWATER_PASSWORD or the terminal
  --peer-secret-file FILE   act as an administrator, by the secret of the members

Examples
  whitewater put greeting hello
  whitewater get greeting
  whitewater get --prefix /users/ --keys-only
  whitewater members --endpoints 127.8.90.1:8090,127.8.90.2:8090
  curl -s 127.8.90.1:8090/v3/kv/range -d '{"key":"Z3JlZXRpbmc="}'        (the same over HTTP; keys are base64)

Exit codes
  0 done    1 no such key, not the value; doctor: a problem    2 wrong usage    3 no endpoint reachable
  4 refused by the server, nothing changed
  5 a write was sent and its outcome is unknown    6 other failure
  watch, txn, compact, alarm, lease, lock, elect, user, role, auth and peers have the exit codes of etcdctl.
)";
}

}  // namespace whitewater::cli
