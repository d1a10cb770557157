#include "runtime/copied_data.hpp"

#include <fmt/format.h>

#include <filesystem>
#include <sstream>

#include "runtime/log_rewrite.hpp"
#include "runtime/member_notes.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {
namespace {

namespace fs = std::filesystem;

// The name of the file that exists while a copied data directory is being given new member and cluster ids. It holds
// the next step and the new ids, so that a restart can finish the job. Older releases understand this file too.
constexpr const char* plan_name = "renaming";
constexpr const char* step_put_aside = "put-aside";  // In this step, the old log's segments are removed.
constexpr const char* step_move_in = "move-in";      // In this step, the new log's segments are moved into place.
constexpr std::size_t plan_bytes_max = 128;

std::string new_log_dir(const log::DataDir& directory) { return directory.log_dir() + "/renamed"; }
// Returns the directory into which earlier versions moved the old log's segments.
std::string old_log_dir(const log::DataDir& directory) { return directory.log_dir() + "/original"; }

void write_plan(const log::DataDir& directory, const char* step, base::NodeId node, base::ClusterId cluster) {
  write_whole(directory.path(), plan_name, fmt::format("{} {} {}\n", step, node.value, cluster.value));
}

}  // namespace

void prepare_renaming(const log::DataDir& directory, const CopiedState& state, const CopiedCluster& to,
                      kv::Store& store, base::LogSink& sink) {
  log::LogOptions options = state.log;
  options.node = to.node(state.log.node);
  options.cluster = to.cluster();
  std::deque<core::Entry> entries;
  for (const core::Entry& entry : state.entries) {
    if (entry.index > state.applied.first) entries.push_back(to.entry(entry));
  }
  write_log_beside(directory, new_log_dir(directory), options, to.hard_state(state.hard_state), state.applied, entries,
                   sink);
  if (const auto configuration = core::decode_configuration(store.configuration())) {
    // Rewrite the configuration in the store with the member ids of the new cluster `to`. Skip that if an earlier start
    // has already done it and then crashed, because the ids must not be translated twice.
    const bool is_renamed = configuration->contains(to.node(state.log.node));
    if (!is_renamed) store.rename_configuration(core::encode(to.configuration(*configuration)));
  }
  write_plan(directory, step_put_aside, to.node(state.log.node), to.cluster());
}

bool finish_renaming(log::DataDir& directory) {
  std::istringstream plan(read_whole(directory.path() + "/" + plan_name, plan_bytes_max));
  std::string step;
  std::uint64_t node = 0;
  std::uint64_t cluster = 0;
  if (!(plan >> step >> node >> cluster)) return false;
  if (step == step_put_aside) {
    remove_old_log(directory);
    write_plan(directory, step_move_in, base::NodeId(node), base::ClusterId(cluster));
  }
  move_log_in(directory, new_log_dir(directory));
  directory.become(base::NodeId(node), base::ClusterId(cluster));
  // This member's data was copied from another cluster. Delete the saved log positions of that cluster, or the member
  // could wait forever for entries that only that cluster has.
  //
  // Remove the progress file `plan_name` only afterwards. While that file exists, a restart after a crash repeats these
  // steps.
  MemberNotes(directory.path()).forget_members();
  remove_whole(directory.path(), plan_name);
  fs::remove_all(new_log_dir(directory));
  fs::remove_all(old_log_dir(directory));
  return true;
}

}  // namespace whitewater::runtime
