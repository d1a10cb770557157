#include "etcd/logging.hpp"

#include <algorithm>

#include "base/json_text.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

void add_rotation(const Settings& settings, Translation& out) {
  constexpr std::int64_t files_max = 1000;
  constexpr std::int64_t megabytes_max = 1L << 20;
  const auto [config, problem] = base::parse_json(settings.value_of("log-rotation-config-json", "{}"), 1);
  if (!config.is_object()) return out.refuse("--log-rotation-config-json: no JSON object. " + problem);
  // The defaults for the JSON keys maxsize and maxbackups, used if a key is missing or 0. In etcd, 0 means the default
  // file size and an unlimited number of files.
  std::int64_t megabytes = 100;
  std::int64_t files = files_max;
  for (const auto& entry : config.get_object()) {
    const std::string key = options::folded(entry.key());
    const boost::json::value& value = entry.value();
    if (value == 0 || value == false) continue;
    if (key != "maxsize" && key != "maxbackups") {
      out.warnings.push_back("--log-rotation-config-json: " + key + " has no effect here");
    } else if (!value.is_int64() || value.get_int64() < 0) {
      return out.refuse("--log-rotation-config-json: " + key + " is no whole number");
    } else {
      (key == "maxsize" ? megabytes : files) = value.get_int64();
    }
  }
  out.add("log-rotation-bytes", std::to_string(std::min(megabytes, megabytes_max)) + "MiB");
  out.add("log-rotation-files", std::to_string(std::min(files, files_max)));
}

std::string nearest_level(const std::string& level, Translation& out) {
  if (level == "debug" || level == "info" || level == "warn") return level;
  if (level == "warning") return "warn";
  if (level == "error" || level == "dpanic" || level == "panic" || level == "fatal") return "error";
  out.warnings.push_back("--log-level: " + level + " is not debug, info, warn or error, so info counts");
  return "info";
}

}  // namespace

void add_logging(const Settings& settings, Translation& out) {
  const std::string level = options::folded(settings.value_of("log-level", "info"));
  out.add("log-level", nearest_level(level, out));
  const std::string format = settings.value_of("log-format", "");
  if (!format.empty()) out.add("log-format", format == "console" ? "text" : format);
  std::vector<std::string> outputs = options::split_list(settings.value_of("log-outputs", ""));
  // Map etcd's outputs "default" and "systemd/journal" to stderr, which systemd sends to the journal.
  std::ranges::replace_if(
      outputs, [](const auto& one) { return one == "default" || one == "systemd/journal"; }, "stderr");
  // Strip the scheme from file:// URLs, which etcd's logger accepts as well as paths.
  constexpr std::string_view file_scheme = "file://";
  for (std::string& output : outputs) output.erase(0, output.starts_with(file_scheme) ? file_scheme.size() : 0);
  if (!outputs.empty()) out.add("log-outputs", options::join_list(outputs));
  if (settings.is_on("enable-log-rotation")) add_rotation(settings, out);
}

}  // namespace whitewater::etcd
