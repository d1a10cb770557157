#include "etcd/translate.hpp"

#include <algorithm>

#include "etcd/config_file.hpp"
#include "etcd/corruption_checks.hpp"
#include "etcd/listeners.hpp"
#include "etcd/logging.hpp"
#include "etcd/members.hpp"
#include "etcd/sources.hpp"
#include "etcd/values.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

// The shutdown timeout is short because etcd exits immediately, even if the other members then lose their quorum.
// etcd's users rely on that when they stop a whole cluster, one member after another.
constexpr int shutdown_timeout_ms = 2000;

// Returns only the settings from --config-file, because etcd ignores all flags and variables if that file is given.
// Merging them could open a port or a data directory that etcd would not open.
Settings replace_by_file(const Settings& given, const FileReader& read_file, Translation& out) {
  const std::string path = given.value_of("config-file", "");
  const ConfigFile file = read_file(path);
  if (!file.problem.empty()) out.refuse("--config-file " + path + ": " + file.problem);
  Settings settings = read_config_file(path, file.text, out);
  std::vector<std::string> dropped;
  for (const auto& [name, value] : given.values) {
    const Flag& flag = *find_flag(name);
    if (name == "config-file" || !given.asks_for(flag) || settings.value_of(name, "") == value) continue;
    dropped.push_back("--" + name);
    if (flag.is_guard && !settings.asks_for(flag)) {
      out.refuse(dropped.back() + " would be lost, because only " + path + " counts: write it into that file");
    }
  }
  if (!dropped.empty()) out.warnings.push_back("only " + path + " counts, not " + options::join_list(dropped, ", "));
  return settings;
}

std::string unsupported(const Flag& flag) {
  return "--" + std::string(flag.name) + " is not supported: " + std::string(flag.text);
}

void add_by_table(const Settings& settings, Translation& out) {
  for (const auto& [name, value] : settings.values) {
    const Flag& flag = *find_flag(name);
    if (flag.effect == Effect::passed_on && !value.empty()) out.add(name, value);
    if (!settings.asks_for(flag)) continue;
    if (flag.effect == Effect::warned)
      out.warnings.push_back("--" + name + " has no effect here: " + std::string(flag.text));
    if (flag.effect == Effect::refused) out.refuse(unsupported(flag));
  }
}

// Removes etcd's discovery flags from `settings`. --discovery-srv is the only one that Whitewater supports, and it is
// kept if this member has no data yet.
//
// An empty member whose discovery flag was removed would not know its peers, and could bootstrap a separate cluster. So
// removing a flag also sets initial-cluster-state to "existing", unless the member is importing etcd's data.
void pass_over_discovery(const FoundData& data, Settings& settings, Translation& out) {
  const bool is_import = std::ranges::count(out.arguments, "--import-etcd=true") > 0;
  for (const std::string name : {"discovery", "discovery-endpoints", "discovery-srv", "discovery-token"}) {
    const Flag& flag = *find_flag(name);
    const bool is_srv = name == "discovery-srv";
    if (!settings.asks_for(flag) || (is_srv && !is_import && !data.has_been_member)) continue;
    out.warnings.push_back("--" + name +
                           (is_srv ? " is not needed: this member has its data, which names the others"
                                   : " has no effect here: only a member that has its data starts with it"));
    settings.values.erase(name);
    if (is_import) continue;
    settings.values["initial-cluster-state"] = "existing";
    if (!is_srv) out.refusal_without_data = unsupported(flag);
  }
}

}  // namespace

Translation translate(const std::vector<std::string>& arguments, const std::map<std::string, std::string>& environment,
                      const FileReader& read_file, const DataReader& read_data) {
  Translation out;
  Settings settings = read_flags_and_variables(arguments, environment, out);
  out.is_version = settings.is_on("version");
  out.is_help = settings.is_on("help");
  if (!out.refusal.empty() || out.is_version || out.is_help) return out;
  if (!settings.value_of("config-file", "").empty()) settings = replace_by_file(settings, read_file, out);
  drop_unused_tls(settings, environment, out);
  drop_undialable_urls(settings, out);
  out.arguments = {"serve"};
  out.data_dir = settings.data_dir();
  out.add("name", settings.name());
  out.add("data-dir", out.data_dir);
  const FoundData data = read_data ? read_data(out.data_dir, settings.value_of("wal-dir", "")) : FoundData();
  follow_data(data, settings, out);
  pass_over_discovery(data, settings, out);
  add_by_table(settings, out);
  add_listeners(settings, out);
  add_members(settings, out);
  add_values(settings, out);
  add_corruption_checks(settings, environment, out);
  if (!environment.contains("WHITEWATER_SHUTDOWN_TIMEOUT_MS")) {
    out.add("shutdown-timeout-ms", std::to_string(shutdown_timeout_ms));
  }
  add_logging(settings, out);
  return out;
}

}  // namespace whitewater::etcd
