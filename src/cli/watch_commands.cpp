// The command `watch`, including its --interactive mode. Ctrl-C terminates the process.
#include <cstdio>
#include <memory>
#include <mutex>
#include <thread>
#include <utility>

#include "cli/ask.hpp"
#include "cli/child_process.hpp"
#include "cli/client_flags.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/families.hpp"
#include "cli/input.hpp"
#include "cli/output.hpp"
#include "cli/quoted_text.hpp"
#include "cli/watch_loop.hpp"

namespace whitewater::cli {
namespace {

constexpr std::size_t watches_max = 1000;  // The maximum number of watches in one `watch --interactive`.

WatchRange read_watch_range(const Line& line) {
  const bool has_key = !line.is_on("--interactive");
  if (has_key) check_word_count(line);
  WatchRange range = watch_range_of(has_key ? line.words[0] : "", line.is_on("--prefix"));
  if (line.has("--rev")) range.revision = read_signed("--rev", line.text("--rev"), "a revision");
  range.prev_kv = line.is_on("--prev-kv");
  range.progress_notify = line.is_on("--progress-notify");
  if (!has_key || line.words.size() == 1) return range;
  if (line.is_on("--prefix")) throw WrongLine{"RANGE_END: --prefix has an end already; leave one out"};
  range.range_end = line.words[1];
  return range;
}

// Prints `response`, and runs the user's command `child` for each event. Returns false if printing or the command
// fails.
bool show_response(Output output, const Words& child, const etcdserverpb::WatchResponse& response) {
  const std::string revision = std::to_string(response.header().revision());
  if (!print((is_progress(response) ? "progress notify: " + revision + "\n" : "") + format_answer(output, response)))
    return false;
  for (const mvccpb::Event& event : response.events()) {
    if (child.empty() || !event.has_kv()) continue;
    const ChildEnd end =
        run_child(child, {{"ETCD_WATCH_REVISION", revision},
                          {"ETCD_WATCH_EVENT_TYPE", quote(mvccpb::Event::EventType_Name(event.type()))},
                          {"ETCD_WATCH_KEY", quote(event.kv().key())},
                          {"ETCD_WATCH_VALUE", quote(event.kv().value())}});
    if (end.exit == 0) continue;
    complain(EtcdctlExit::error, end.problem);
    return false;
  }
  return true;
}

// The watches of `watch --interactive`. Each watch runs on its own thread, and a mutex serializes their output.
class Watches {
 public:
  Watches(const client::Target& target, Output output) : target_(target), output_(output) {}
  ~Watches() {
    for (const auto& watch : running_) watch->control.stop.request();
    for (const auto& watch : running_) watch->thread.join();
  }
  Watches(const Watches&) = delete;
  Watches& operator=(const Watches&) = delete;

  void start(const WatchRange& range, const Words& child) {
    auto& watch = running_.emplace_back(std::make_unique<Running>());
    watch->thread = std::thread(&Watches::run, this, range, child, std::ref(watch->control));
  }

  void ask_progress() {
    for (const auto& watch : running_) {
      watch->control.wants_progress = true;
      watch->control.stop.wakeup.notify();
    }
  }

  [[nodiscard]] std::size_t size() const { return running_.size(); }

 private:
  struct Running {
    WatchControl control;
    std::thread thread;
  };

  void run(const WatchRange& range, const Words& child, WatchControl& control) {
    const WatchEnd end = run_watch(target_, range, control, [&](const auto& response) {
      const std::lock_guard lock(printing_);
      return show_response(output_, child, response);
    });
    if (!end.problem.empty()) complain(EtcdctlExit::interrupted, "a watch has ended: " + end.problem);
  }

  const client::Target& target_;
  const Output output_;
  std::mutex printing_;
  std::vector<std::unique_ptr<Running>> running_;
};

int watch_interactively(const Line& first, const client::Target& target) {
  Watches watches(target, first.output);
  while (const auto line = next_input_line()) {
    const auto words = split_words(*line);
    if (words && words->size() == 1 && words->front() == "progress") {
      watches.ask_progress();
      continue;
    }
    if (!words || words->empty() || words->front() != "watch") {
      complain(EtcdctlExit::input, quote(*line) + " is not understood: write watch KEY, or progress");
      continue;
    }
    const Line watch = parse_arguments(*first.command, std::span(*words).subspan(1));
    if (watch.wants_help) {
      std::fputs(help_of(*first.command, first.process).c_str(), stderr);
      continue;
    }
    if (watches.size() >= watches_max) return complain(EtcdctlExit::input, "these are more than 1000 watches");
    watches.start(read_watch_range(watch), watch.child);
  }
  return complain(EtcdctlExit::input, "standard input has ended, and the watches with it");
}

int run_watch_command(const Line& line) {
  const WatchRange range = read_watch_range(line);
  const client::Target target = connect(line);
  if (line.is_on("--interactive")) return watch_interactively(line, target);
  WatchControl control;
  const WatchEnd end = run_watch(
      target, range, control, [&](const auto& response) { return show_response(line.output, line.child, response); });
  // `is_stopped` means that show_response() returned false: either printing failed, or the command after "--", which
  // runs for each event, failed. Both are errors.
  return end.is_stopped ? EtcdctlExit::error
                        : complain(EtcdctlExit::interrupted, "the watch has ended: " + end.problem);
}

}  // namespace

Commands watch_commands() {
  return {long_etcdctl_command(
      {.name = "watch",
       .summary = "Prints each change of a key or a range of keys, until Ctrl-C.",
       .examples =
           "Examples:\n  whitewater watch greeting\n  whitewater watch --prefix /users/ --rev 7       (the history since "
           "revision 7 first)\n  whitewater watch greeting -- sh -c 'echo $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY'\n"
           "When its member stops, the watch goes on at the next endpoint; no event is lost or repeated.",
       .run = run_watch_command,
       .arguments = {{"KEY", "", true}, {"[RANGE_END]", "", true}, {"[-- COMMAND...]"}},
       .flags = {{"--prefix", "", "every key that starts with KEY"},
                 {"--rev", "N", "begin with the changes of this revision; 0: from now on"},
                 {"--prev-kv", "", "print the key and the value before each change, too"},
                 {"--progress-notify", "", "print now and then how far the watch has come"},
                 {"--interactive", "",
                  "read lines from standard input: \"watch KEY ...\" begins a watch, \"progress\" asks for progress",
                  "-i"}},
       .counts_words = false})};
}

}  // namespace whitewater::cli
