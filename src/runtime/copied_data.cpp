#include "runtime/copied_data.hpp"

#include <fmt/format.h>
#include <poll.h>

#include <filesystem>
#include <sstream>

#include "runtime/member_notes.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::runtime {
namespace {

namespace fs = std::filesystem;

// What is left to do stands in this file: a step, and who the member becomes.
constexpr const char* plan_name = "renaming";
constexpr const char* step_put_aside = "put-aside";  // the old log's segments go out of the way
constexpr const char* step_move_in = "move-in";      // the new log's take their place
constexpr std::size_t plan_bytes_max = 128;
constexpr std::size_t append_entries_max = 1000;
constexpr std::size_t append_bytes_max = 8UL << 20;
constexpr int poll_ms_max = 100;

std::string new_log_dir(const log::DataDir& directory) { return directory.log_dir() + "/renamed"; }
std::string old_log_dir(const log::DataDir& directory) { return directory.log_dir() + "/original"; }

void write_plan(const log::DataDir& directory, const char* step, base::NodeId node, base::ClusterId cluster) {
  write_whole(directory.path(), plan_name, fmt::format("{} {} {}\n", step, node.value, cluster.value));
}

void wait_durable(log::RaftLog& log, std::uint64_t token) {
  log::LogEvents events;
  for (log.poll(events); events.durable_token < token; log.poll(events)) {
    pollfd wait{log.completion_fd(), POLLIN, 0};
    (void)::poll(&wait, 1, poll_ms_max);
    log.look_for_space();
  }
}

void write_log(const std::string& path, const CopiedState& state, const CopiedCluster& to, base::LogSink& sink) {
  fs::remove_all(path);
  log::LogOptions options = state.log;
  options.dir = path;
  options.node = to.node(state.log.node);
  options.cluster = to.cluster();
  options.must_exist = false;
  options.probe = false;
  options.keep_from = core::Index(1);
  const auto log = log::RaftLog::open(options, sink).log;
  log::LogAppend append;
  append.token = 1;
  append.hard_state = to.hard_state(state.hard_state);
  if (!state.applied.first.is_zero()) append.reset = log::LogReset{state.applied.first.next(), state.applied.term};
  std::size_t bytes = 0;
  for (const core::Entry& entry : state.entries) {
    if (entry.index <= state.applied.first) continue;
    append.entries.push_back(to.entry(entry));
    bytes += entry.payload.size_bytes();
    if (append.entries.size() < append_entries_max && bytes < append_bytes_max) continue;
    const std::uint64_t token = append.token;
    log->append(std::exchange(append, {}));
    wait_durable(*log, token);
    append.token = token + 1;
    bytes = 0;
  }
  const std::uint64_t last = append.token;
  const bool is_left = append.hard_state || !append.entries.empty();
  if (!is_left) return;
  log->append(std::move(append));
  wait_durable(*log, last);
}

void move_segments(const std::string& from, const std::string& to) {
  fs::create_directories(to);
  for (const auto& item : fs::directory_iterator(from)) {
    if (item.is_regular_file()) fs::rename(item.path(), fs::path(to) / item.path().filename());
  }
  sync_directory(from);
  sync_directory(to);
}

}  // namespace

void prepare_renaming(const log::DataDir& directory, const CopiedState& state, const CopiedCluster& to,
                      kv::Store& store, base::LogSink& sink) {
  write_log(new_log_dir(directory), state, to, sink);
  if (const auto configuration = core::decode_configuration(store.configuration())) {
    // An earlier start that was cut short here may have renamed it already.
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
    move_segments(directory.log_dir(), old_log_dir(directory));
    write_plan(directory, step_move_in, base::NodeId(node), base::ClusterId(cluster));
  }
  move_segments(new_log_dir(directory), directory.log_dir());
  directory.become(base::NodeId(node), base::ClusterId(cluster));
  // Before the plan goes, or a crash would leave this member waiting for entries of the old cluster.
  MemberNotes(directory.path()).forget_members();
  remove_whole(directory.path(), plan_name);
  fs::remove_all(new_log_dir(directory));
  fs::remove_all(old_log_dir(directory));
  return true;
}

}  // namespace whitewater::runtime
