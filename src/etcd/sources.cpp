#include "etcd/sources.hpp"

#include <algorithm>

#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

void read_variable(const std::string& variable, const std::string& value, Settings& settings, Translation& out) {
  // Skip ETCD_VERSION, in which container images state their release. Also skip empty variables, which manifests often
  // define.
  if (!variable.starts_with("ETCD_") || value.empty() || variable == "ETCD_VERSION") return;
  std::string name = options::folded(std::string_view(variable).substr(std::string_view("ETCD_").size()));
  std::ranges::replace(name, '_', '-');
  if (const Flag* flag = find_flag(name)) {
    if (const std::string problem = settings.set(*flag, value); !problem.empty()) out.refuse(variable + ": " + problem);
  } else if (!options::is_service_link_variable(variable)) {
    out.warnings.push_back(variable + ": unknown variable, ignored");
  }
}

// Returns whether the argument is a flag and not a value. As in Go, a flag may have a single dash. A negative number is
// not a flag.
bool is_flag(std::string_view argument) {
  if (argument.starts_with("--")) return true;
  return argument.starts_with('-') && find_flag(argument.substr(1, argument.find('=') - 1)) != nullptr;
}

// Parses one flag into `settings`. Returns whether it consumed the argument `next` as the flag's value.
bool read_flag(std::string_view text, const std::string* next, Settings& settings, Translation& out) {
  text.remove_prefix(text.starts_with("--") ? 2 : 1);
  const auto equals = text.find('=');
  const std::string name(text.substr(0, equals));
  const Flag* flag = find_flag(name == "h" ? "help" : name);
  const bool is_bare = equals == std::string_view::npos;
  const bool takes_next = is_bare && (flag == nullptr || !flag->is_switch) && next != nullptr && !is_flag(*next);
  if (flag == nullptr && name.starts_with(experimental_prefix)) {
    out.warnings.push_back("--" + name + " has no effect here");
  } else if (flag == nullptr) {
    out.refuse("flag provided but not defined: -" + name + suggest_flag(name));
  } else if (is_bare && !flag->is_switch && !takes_next) {
    out.refuse("flag needs an argument: -" + name);
  } else {
    std::string_view value = is_bare ? "true" : text.substr(equals + 1);
    if (takes_next) value = *next;
    if (const std::string problem = settings.set(*flag, value); !problem.empty())
      out.refuse("--" + name + ": " + problem);
  }
  return takes_next;
}

}  // namespace

Settings read_flags_and_variables(const std::vector<std::string>& arguments,
                                  const std::map<std::string, std::string>& environment, Translation& out) {
  Settings settings;
  for (const auto& [variable, value] : environment) read_variable(variable, value, settings, out);
  for (std::size_t i = 0; i < arguments.size() && out.refusal.empty(); ++i) {
    const std::string* next = i + 1 < arguments.size() ? &arguments[i + 1] : nullptr;
    if (arguments[i] == "--" && next == nullptr) break;  // In Go, "--" marks the end of the flags.
    if (!arguments[i].starts_with('-')) {
      out.refuse("'" + arguments[i] + "' is not a valid flag");
    } else if (read_flag(arguments[i], next, settings, out)) {
      ++i;
    }
  }
  return settings;
}

}  // namespace whitewater::etcd
