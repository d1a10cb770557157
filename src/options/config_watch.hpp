// ConfigWatch holds the options of a running member. The options file is checked every second, because a mounted
// ConfigMap can change at any time. Changes to options marked OptionChange::live take effect immediately, and all
// others wait for the next start. An invalid or unreadable file changes nothing. main() owns the object, and it runs on
// the replica's thread.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "base/log_line.hpp"
#include "options/options.hpp"

namespace whitewater::options {

class ConfigWatch {
 public:
  // `loaded` must be the result of load_options(inputs) and must contain no errors. `sink` must outlive this object.
  ConfigWatch(OptionInputs inputs, LoadedOptions loaded, base::LogSink& sink);

  // Returns the options that are currently in effect.
  [[nodiscard]] const Options& options() const { return options_; }
  // Returns false if there is no options file, or if the file cannot be read a second time, as with a pipe.
  [[nodiscard]] bool is_reloadable() const { return is_reloadable_; }
  [[nodiscard]] const std::string& path() const { return path_; }

  // Reads the options file, for look() or reload(). It may be called on any thread. If the file's mount hangs, it
  // blocks for a second, or for five seconds on the first read.
  [[nodiscard]] base::FileText read() const;
  // Handles the result of a periodic read of the options file. A change is applied only after two consecutive reads
  // return the same text, because an editor may still be writing the file.
  void look(base::FileText text);
  // Handles an explicit reload request (SIGHUP). Applies `text` immediately, and logs the outcome even if nothing has
  // changed.
  void reload(base::FileText text);
  // Registers a callback that receives the current options whenever an option has changed at runtime.
  void on_change(std::function<void(const Options&)> observer) { observers_.push_back(std::move(observer)); }

  // Returns why the next start would fail with the current options file, or an empty string if the file is valid.
  [[nodiscard]] const std::string& problem() const { return problem_; }
  // Returns the names of the options that have changed in the file but take effect only after a restart.
  [[nodiscard]] const std::vector<std::string>& waiting_for_restart() const { return waiting_for_restart_; }

 private:
  void take_found();
  void take(const LoadedOptions& loaded);

  OptionInputs inputs_;
  std::string path_;
  Options options_;
  base::LogSink& sink_;
  std::vector<std::string> warnings_;  // The warnings that have already been logged.
  // Whether the options file can be read again. This is decided only once, at startup. If the file disappears later,
  // reloading stays on, and `problem_` describes the missing file.
  bool is_reloadable_;
  OptionInputs::FileText found_;  // The file's content at the last look() or reload().
  OptionInputs::FileText taken_;
  std::vector<std::function<void(const Options&)>> observers_;
  std::string problem_;
  std::vector<std::string> waiting_for_restart_;
};

}  // namespace whitewater::options
