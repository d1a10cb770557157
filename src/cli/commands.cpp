#include "cli/commands.hpp"

#include "cli/families.hpp"
#include "cli/output.hpp"
#include "options/config.hpp"

namespace whitewater::cli {
namespace {

// The text of `whitewater --help`. A test checks that it mentions every command.
constexpr const char* overview = R"(whitewater: a replicated, linearizable key-value store that forms its own cluster

Usage: whitewater COMMAND [flags]

Data
  put KEY VALUE       write a value ("-": from standard input)
  get KEY             read a key; --prefix, --rev N, --limit N, --keys-only, --value-only, --count-only, --serializable,
                      --expect VALUE (exit code 1 unless it is that)
  del KEY             delete a key; --prefix, --dry-run
  ls [PREFIX]         list one level of keys, with counts and sizes; --tree
  edit KEY            change a value in $EDITOR
  export SELECTION    print keys and values as YAML or JSON
  import FILE         write the keys of such a file, after a plan
  watch KEY           print each change; --prefix, --rev N, -- COMMAND runs for each
  txn                 several requests together, if conditions hold; from standard input
  compact REVISION    remove the history before a revision
  lease COMMAND       keys that end by themselves: grant, revoke, timetolive, list, keep-alive
  lock NAME           wait for a lock, then run a command or hold it until Ctrl-C
  elect NAME VALUE    the same for an office that shows its holder; --listen

Mistakes
  history SELECTION   the changes of some keys with revision and time, and their bursts; -p shows the values
  diff SELECTION      what was added, changed and deleted --since a point
  undo SELECTION      take back a --revision, or bring keys back as they were at a point (--to), while the cluster goes on

Cluster
  members             the members: name, id, role, term, commit index, address, log strategy, reactor
  member add ADDRESS  ask a process to join; member remove NAME, member promote NAME, member list
  membership history  who joined, was promoted or removed, when and why
  scale --to N        take the members with ordinals from N on out, before their pods are removed
  drain               prepare a member for its stop: not ready any more, leadership handed over
  status              each endpoint's own state
  endpoint status     the same
  doctor              why a member is not ready, and the next step; exit code 1: there is a problem; --members N
  check               have all members read and compare their data now; exit code 1: not all are known to be whole
  top [PREFIX]        who uses the cluster: the largest and busiest prefixes, and the busiest clients
  quota COMMAND       limits on the keys and bytes of a prefix: set, list, remove
  alarm list|disarm   what stops writes, and which members are damaged

Backup
  snapshot save FILE  save everything as etcd's snapshot file; snapshot status FILE checks one
  backup --to DIR     keep a folder from which any recent revision can be restored
  snapshot restore    make the data of a new cluster from a file or such a folder; --revision N, --time T
  start-empty         let members that wait for a restore found an empty cluster instead
  restore-once NAME   in the chart's Job: a restore, unless its values are left from an earlier one
  force-new-cluster   the majority is gone for good: make a new cluster of the member beside
  standby COMMAND     follow a live etcd or Whitewater, and take over from it: status, verify, forward, promote

Access
  user COMMAND        add, delete, get, list, passwd, grant-role, revoke-role
  role COMMAND        add, delete, get, list, grant-permission, revoke-permission
  auth COMMAND        whether clients need a user: enable, disable, status
  peers COMMAND       whether members must use TLS with each other: status, open, close
  create-secret NAME  in a pod: make a Kubernetes Secret for the members, unless it exists

Member
  serve               run a member; --dev: one on loopback, to try things out; serve --help lists all options
  config              the options in force, and where each came from
  discover            what each way of finding peers sees now; --method, --min N, --timeout T, --output FILE
  log dump            print the Raft log of a stopped member; --data-dir DIR, --from INDEX, --to INDEX

  completion SHELL    print the completion for bash, zsh or fish
  manual              print the man page
  version             version, commit and formats of this executable
  --help              this text; COMMAND --help tells more

Flags of the client commands
  --endpoints LIST    host:port,... to talk to (default WHITEWATER_ENDPOINTS, else 127.0.0.1:8090); the next one is tried
                      when that is safe: for reads always, for writes only if nothing can have been changed
  -o, --output FORM   simple, table or json (default WHITEWATER_OUTPUT; json is the API's own answer)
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
  0 done    1 no such key, not the value; doctor, check, standby: a problem    2 wrong usage    3 no endpoint reachable
  4 refused by the server, nothing changed
  5 a write was sent and its outcome is unknown    6 other failure
  watch, txn, compact, alarm, lease, lock, elect, user, role, auth and peers have the exit codes of etcdctl.
)";

}  // namespace

const CommandTable& command_table() {
  static const CommandTable table = [] {
    CommandTable made{{}, overview};
    for (const auto family :
         {kv_commands, key_commands, watch_commands, undo_commands, lease_commands, lock_commands, status_commands,
          check_commands, top_commands, quota_commands, membership_commands, access_commands, backup_commands,
          standby_commands, release_commands, local_commands, log_commands, help_commands}) {
      for (Command& command : family()) made.commands.push_back(std::move(command));
    }
    return made;
  }();
  return table;
}

int run_command_line(const Words& arguments, const Process& process) {
  const auto parsed = parse_line(command_table(), arguments, process);
  if (const auto* text = std::get_if<CliText>(&parsed)) return show(*text);
  const Line& line = std::get<Line>(parsed);
  if (!line.note.empty()) complain(CliExit::ok, line.note);
  try {
    return line.command->run(line);
  } catch (const WrongLine& wrong) {
    return show(text_of(wrong, *line.command));
  } catch (const Failure& failure) {
    return complain(failure.exit, failure.problem);
  }
}

Process this_process() {
  // Only the data directory is taken from the member options, so errors in the other options are ignored.
  return {.environment = [] { return options::gather_option_inputs({}).environment; },
          .data_dir = [] { return load_options(options::gather_option_inputs({})).options.data_dir; }};
}

}  // namespace whitewater::cli
