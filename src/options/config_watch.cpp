#include "options/config_watch.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "base/outside_file.hpp"
#include "options/value.hpp"

namespace whitewater::options {
namespace {

// Returns whether `path` is a special file, such as a pipe or a terminal, which cannot be read twice.
bool is_stream(const std::string& path) {
  std::error_code error;
  return std::filesystem::is_other(path, error);
}

}  // namespace

ConfigWatch::ConfigWatch(OptionInputs inputs, LoadedOptions loaded, base::LogSink& sink)
    : inputs_(std::move(inputs)),
      path_(std::move(loaded.config_path)),
      options_(std::move(loaded.options)),
      sink_(sink),
      warnings_(std::move(loaded.warnings)),
      is_reloadable_(!path_.empty() && !is_stream(path_)) {}

base::FileText ConfigWatch::read() const {
  if (!is_reloadable_) return {};
  return base::read_outside(path_, base::worker_patience, [path = path_, read_file = inputs_.read_file] {
    // Opening a pipe would block until another process writes into it.
    std::error_code error;
    return std::filesystem::is_fifo(path, error) ? base::FileText{"", "it is a pipe now"} : read_file(path);
  });
}

void ConfigWatch::look(base::FileText text) {
  const bool is_settled = text == found_;
  found_ = std::move(text);
  if (is_settled && found_ != taken_) take_found();
}

void ConfigWatch::reload(base::FileText text) {
  if (!is_reloadable_) {
    return sink_.info("options",
                      "SIGHUP: there is no options file to read again. Certificates and secrets are read "
                      "again by themselves, and other settings need a restart");
  }
  sink_.info("options", "SIGHUP: reading the options file again", {{"file", path_}});
  found_ = std::move(text);
  // Forget what was already logged, so that an explicit reload again logs the errors and the options that need a
  // restart.
  problem_.clear();
  waiting_for_restart_.clear();
  take_found();
}

void ConfigWatch::take_found() {
  taken_ = found_;
  OptionInputs inputs = inputs_;
  inputs.read_file = [this](const std::string&) { return taken_; };
  const LoadedOptions loaded = load_options(inputs);
  const std::string old_problem = std::exchange(problem_, join_list(loaded.errors, "; "));
  if (problem_.empty()) {
    if (!old_problem.empty()) sink_.info("options", "the options file can be used again", {{"file", path_}});
    take(loaded);
  } else if (problem_ != old_problem) {
    sink_.error(
        "options",
        "the options file has changed and cannot be used: the options in force stay, and the next start fails. " +
            problem_,
        {{"file", path_}});
  }
}

void ConfigWatch::take(const LoadedOptions& loaded) {
  for (const std::string& warning : loaded.warnings) {
    if (std::ranges::find(warnings_, warning) == warnings_.end()) sink_.warn("options", warning);
  }
  warnings_ = loaded.warnings;
  std::vector<std::string> changes;
  std::vector<std::string> waiting;
  for (const OptionRow& row : option_table()) {
    const std::string value = value_text(row, loaded.options);
    if (value == value_text(row, options_)) continue;
    if (row.change == OptionChange::at_start) {
      waiting.emplace_back(row.name);
      continue;
    }
    copy_value(row, loaded.options, options_);
    changes.push_back(std::string(row.name) + "=" + value);
  }
  if (!changes.empty()) {
    // Log the change before it takes effect, because a new log level may suppress this message.
    sink_.info("options", "changed while running: " + join_list(changes, ", "), {{"file", path_}});
    for (const auto& observer : observers_) observer(options_);
  }
  if (!waiting.empty() && waiting != waiting_for_restart_) {
    sink_.warn("options", "changed, and in force after a restart: " + join_list(waiting, ", "), {{"file", path_}});
  }
  waiting_for_restart_ = std::move(waiting);
}

}  // namespace whitewater::options
