// The commands `start-empty` and `restore-once`, which the Helm chart runs to handle the loss of all volumes
// (docs/decisions/0010).
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <filesystem>
#include <thread>

#include "api/restore_state.hpp"
#include "backup/catalog.hpp"
#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/commands.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "cli/restore_push.hpp"
#include "cli/restore_record.hpp"
#include "client/http.hpp"

namespace whitewater::cli {
namespace {

using WaitPhase = api::RestoreState::Phase;

constexpr auto start_empty_call_limit = std::chrono::seconds(3);
constexpr auto start_empty_interval = std::chrono::milliseconds(500);

constexpr const char* start_empty_examples =
    R"(Name every founder. It deletes nothing, and changes no member that has a cluster or restored data.
Where the members have a secret or certificates, it needs them too.

Example
  kubectl exec deploy/ww-whitewater-backup -c backup -- whitewater start-empty)";

constexpr const char* restore_once_examples =
    R"(The values of a chart stay set after a restore, and must not decide the next one. So this command makes the ConfigMap
NAME-done, which Kubernetes deletes together with NAME. The Job passes its key `restore` in RESTORE_DONE.
While that is set, members without a cluster get no data.
The pod's service account needs the verbs get on the ConfigMap NAME, and create on ConfigMaps.

Example
  whitewater restore-once ww-restore -- snapshot restore /backup --into-members --if-needed)";

// Sends `body` to the member's restore path. Returns the member's restore phase afterwards, or the Failure of the
// request.
std::variant<WaitPhase, Failure> call_for_phase(const client::Endpoint& member, std::string_view body) {
  const client::Request request{std::string(api::restore_path), std::string(body)};
  const auto answer = http_call(member, request, Clock::now() + start_empty_call_limit);
  if (const auto* problem = std::get_if<client::HttpProblem>(&answer))
    return Failure{CliExit::unreachable, describe(member) + ": " + problem->text};
  const auto& reply = std::get<client::HttpReply>(answer);
  if (const auto state = api::decode_restore_state(reply.body); state && reply.status == 200) return state->phase;
  return Failure{CliExit::refused,
                 describe(member) + " refuses: " + client::judge_answer(false, reply.status, reply.body).message};
}

std::variant<WaitPhase, Failure> end_waiting(const client::Endpoint& member) {
  auto answer = call_for_phase(member, api::start_empty_body);
  const auto* phase = std::get_if<WaitPhase>(&answer);
  if (phase == nullptr || *phase != WaitPhase::waiting) return answer;
  return Failure{CliExit::refused, describe(member) + " goes on waiting: it is of an earlier version"};
}

// Tells the members to stop waiting for a restore and to bootstrap an empty cluster. It checks all members before it
// tells any of them, so that nothing is changed if one already has a cluster or restored data.
int start_empty_now(const Line& line, const client::Target& target) {
  for (const client::Endpoint& member : target.endpoints) {
    const auto answer = call_for_phase(member, {});
    if (const auto* failure = std::get_if<Failure>(&answer)) throw Failure(*failure);
    if (std::get<WaitPhase>(answer) == WaitPhase::member)
      throw Failure{CliExit::refused, "nothing was changed: " + describe(member) + " belongs to a cluster"};
    if (std::get<WaitPhase>(answer) == WaitPhase::restored)
      throw Failure{CliExit::refused, "nothing was changed: " + describe(member) +
                                          " holds restored data. Run that restore again, so that all founders have it"};
  }
  for (const client::Endpoint& member : target.endpoints) {
    const auto answer = end_waiting(member);
    if (const auto* failure = std::get_if<Failure>(&answer)) throw Failure(*failure);
  }
  return finish(line, "These members wait for no restore any more. They found an empty cluster.\n");
}

// Tells the members to bootstrap an empty cluster, and repeats the request until the cluster exists, because a member
// forgets the request when it restarts.
int start_empty_until_founded(const Line& line, const client::Target& target) {
  for (std::string told;; std::this_thread::sleep_for(start_empty_interval)) {
    std::string obstacle;
    for (const client::Endpoint& member : target.endpoints) {
      auto answer = call_for_phase(member, {});
      if (const auto* phase = std::get_if<WaitPhase>(&answer)) {
        if (*phase == WaitPhase::member) return finish(line, describe(member) + " belongs to a cluster.\n");
        if (*phase == WaitPhase::waiting) answer = end_waiting(member);
      }
      if (const auto* failure = std::get_if<Failure>(&answer)) obstacle = failure->problem;
    }
    if (std::exchange(told, obstacle) != obstacle && !obstacle.empty())
      complain(CliExit::ok, "waiting for " + obstacle);
  }
}

int start_empty(const Line& line) {
  const client::Target target = connect(line);
  if (!line.has("--unless-backup")) return start_empty_now(line, target);
  for (const std::string& folder : line.value("--unless-backup").list) {
    // Fail if the folder is missing. A backup may still exist, for example on a volume that is not mounted.
    if (!std::filesystem::is_directory(folder)) throw Failure{CliExit::usage, folder + " is no folder"};
    if (backup::Catalog(backup::Directory(folder).list()).files().empty()) continue;
    return finish(line, folder + " holds a backup. Members without a cluster wait for a restore.\n");
  }
  (void)print("There is no backup yet. Members without a cluster found an empty one.\n");
  return start_empty_until_founded(line, target);
}

// Detects flags that were probably left over from an earlier restore. Returns the id of the newest cluster in the
// backup folder if both conditions hold:
// 1. That cluster was itself created by a restore. This is assumed unless it began below the previous cluster's last
//    revision.
// 2. The command line `restore` selects a state from before that cluster began, or has --keep-revisions.
std::optional<base::ClusterId> restored_since(const Line& restore) {
  if (!std::filesystem::is_directory(restore.words[0])) return std::nullopt;
  const backup::Catalog catalog(backup::Directory(restore.words[0]).list());
  const std::vector<base::ClusterId> clusters = catalog.clusters();
  if (clusters.size() < 2) return std::nullopt;
  const backup::BackupFile first = catalog.fulls(clusters.back()).front();
  if (first.at.revision() < catalog.last(clusters[clusters.size() - 2]).at.revision()) return std::nullopt;
  const auto revision = restore.has("--revision") ? read_int64(restore.text("--revision")) : std::nullopt;
  const auto time = restore.has("--time") ? backup::parse_time(restore.text("--time")) : std::nullopt;
  const bool is_other = restore.has("--cluster") && restore.text("--cluster") != base::to_hex(clusters.back());
  const bool is_earlier = is_other || (revision && *revision <= first.at.revision()) || (time && *time < first.time);
  return is_earlier || restore.is_on("--keep-revisions") ? std::optional(clusters.back()) : std::nullopt;
}

// Checks whether the Helm chart's `restore.*` values were set for an earlier restore and never removed. Such values
// must not trigger a second restore. Returns an error message in that case, or an empty string if the restore may
// proceed.
std::string why_left_over(const Line& line, const Line& restore, const std::string& done) {
  if (!done.empty()) {
    return "the values restore.* have been set since an earlier restore (" + done +
           "), so they may not mean this one. Remove them all and upgrade: that deletes the ConfigMap " +
           restore_record_name(line.words[0]) +
           ", unless your tool prunes nothing. Then set those that you mean, and upgrade again";
  }
  const auto later = restored_since(restore);
  if (!later || base::to_hex(*later) == line.text("--replaces")) return {};
  return fmt::format(
      "the backup goes on with cluster {0}, which an earlier restore has made. restore.cluster, revision, time or "
      "keepRevisions may be left from that one. For the newest state remove them. If you mean them, set "
      "restore.replaces to \"{0}\"",
      base::to_hex(*later));
}

int restore_once(const Line& line) {
  const auto parsed = parse_line(command_table(), line.child, line.process);
  const auto* restore = std::get_if<Line>(&parsed);
  if (restore == nullptr) return show(std::get<CliText>(parsed));
  if (restore->command->name != "snapshot restore" || !restore->is_on("--into-members"))
    throw WrongLine{"-- is followed by `snapshot restore` with --into-members"};
  const std::string done = line.process.environment()["RESTORE_DONE"];
  const std::string asked = fmt::format("{}", fmt::join(line.child, " "));
  if (const std::string why = why_left_over(line, *restore, done); !why.empty()) {
    const auto member = find_member_with_cluster(connect(*restore));
    if (!member) throw Failure{CliExit::refused, "refused `" + asked + "`: " + why};
    (void)print("nothing was restored: " + *member + " belongs to a cluster\n");
  } else if (const int code = run_command_line(line.child, line.process); code != CliExit::ok) {
    return code;
  }
  if (!done.empty()) return CliExit::ok;
  // Record in a ConfigMap that the restore is done. If that fails, only warn. The restore itself has succeeded or was
  // not needed, so the Kubernetes Job must not fail.
  if (const auto problem = record_restore(line.words[0], asked)) {
    complain(CliExit::ok,
             "remove the values restore.* now: nothing keeps them from deciding a later restore, because " +
                 restore_record_name(line.words[0]) + " could not be made. " + *problem);
  }
  return CliExit::ok;
}

template <int (*work)(const Line&)>
int with_failures_told(const Line& line) {
  try {
    return work(line);
  } catch (const base::FatalError& error) {
    return complain(error.code() == base::ExitCode::network ? CliExit::unreachable : CliExit::failure, error.what());
  } catch (const std::filesystem::filesystem_error& error) {
    return complain(CliExit::failure, error.what());
  }
}

}  // namespace

Commands release_commands() {
  const Flag unless_backup{.name = "--unless-backup",
                           .value = "DIR",
                           .help = "do nothing if this folder holds a backup; else go on until the cluster exists",
                           .is_repeated = true};
  const Flag replaces{.name = "--replaces",
                      .value = "ID",
                      .help = "confirms a state from before this cluster, which an earlier restore has made"};
  return {client_command({"start-empty",
                          "Lets members that wait for a restore found an empty cluster instead.",
                          start_empty_examples,
                          with_failures_told<start_empty>,
                          {},
                          {unless_backup}}),
          {"restore-once",
           "In the chart's Job: runs a restore, unless its values are left from an earlier one.",
           restore_once_examples,
           with_failures_told<restore_once>,
           {{"NAME", "of a ConfigMap that exists as long as the values are set"},
            {"[-- COMMAND...]", "snapshot restore, with its flags"}},
           {replaces}}};
}

}  // namespace whitewater::cli
