// ConfigWatch: the options of a running member. Looks at the options file every second, as a mounted ConfigMap may
// change at any time, and takes over what can change while the member runs (OptionChange::live). Everything else waits
// for the next start, and a file that cannot be used changes nothing. Owned by main(); the replica's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "options/options.hpp"

namespace whitewater::options {

class ConfigWatch {
 public:
  // `loaded` is what load_options(inputs) gave, without errors. `sink` outlives the watch.
  ConfigWatch(OptionInputs inputs, LoadedOptions loaded, base::LogSink& sink);

  // The options in force.
  [[nodiscard]] const Options& options() const { return options_; }
  // False when there is no options file, or one that cannot be read twice, such as a pipe.
  [[nodiscard]] bool is_reloadable() const { return is_reloadable_; }
  [[nodiscard]] const std::string& path() const { return path_; }

  // For the two below. Any thread: it waits for a second if the file's mount hangs.
  [[nodiscard]] base::FileText read() const;
  // A change counts when two reads in a row find it, because an editor may still be writing.
  void look(base::FileText text);
  // On request: takes the file as it is now, and logs the outcome even if nothing has changed.
  void reload(base::FileText text);
  // Called with the options in force after a live one has changed.
  void on_change(std::function<void(const Options&)> observer) { observers_.push_back(std::move(observer)); }

  // Why the next start would fail with the present file; empty: it would not.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // Names of the options that the file gives another value than the one in force.
  [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }

 private:
  void take_found();
  void take(const LoadedOptions& loaded);

  OptionInputs inputs_;
  std::string path_;
  Options options_;
  base::LogSink& sink_;
  std::vector<std::string> warnings_;  // that were logged
  bool is_reloadable_;                 // as at the start: a file that is gone since is a problem
  OptionInputs::FileText found_;       // as the last look() found it
  OptionInputs::FileText taken_;
  std::vector<std::function<void(const Options&)>> observers_;
  std::string problem_;
  std::vector<std::string> waiting_for_restart_;
};

}  // namespace whitewater::options
