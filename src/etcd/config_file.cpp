#include "etcd/config_file.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include "base/text.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

// Aliases can make a list far longer than its file.
constexpr std::size_t value_bytes_max = 64UL << 10;

struct Section {
  std::string_view key;
  std::string_view flag_prefix;
  std::string_view allowed_prefix;  // of allowed-cn and allowed-hostname; empty: this is no TLS section
};
constexpr Section sections[] = {{"client-transport-security", "", "client-cert-"},
                                {"peer-transport-security", "peer-", "peer-cert-"},
                                {"discovery-config", "discovery-", ""},
                                {"socket-options", "socket-", ""}};
constexpr Section top_level;

// A list is joined by commas, as in a flag. Nothing for what no flag could say.
std::optional<std::string> text_of(const YAML::Node& node) {
  if (node.IsNull()) return "";
  if (node.IsScalar()) return node.Scalar().size() <= value_bytes_max ? std::optional(node.Scalar()) : std::nullopt;
  if (!node.IsSequence()) return std::nullopt;
  std::string list;
  for (const YAML::Node& item : node) {
    if (!item.IsScalar() || list.size() + item.Scalar().size() > value_bytes_max) return std::nullopt;
    list.append(list.empty() ? "" : ",").append(item.Scalar());
  }
  return list;
}

class ConfigReader {
 public:
  ConfigReader(const std::string& path, Translation& out) : path_(path), out_(out) {}

  void read_map(const YAML::Node& map, const Section& section) {
    if (map.IsNull()) return;
    if (!map.IsMap()) return out_.refuse(place_of(map.Mark()) + "lines of the form `key: value` are expected here");
    for (const auto& entry : map) {
      if (!out_.refusal.empty()) return;
      // Go's reader ignores the case of keys.
      const std::string key = options::folded(entry.first.Scalar());
      const auto* inner = std::ranges::find(sections, key, &Section::key);
      if (section.key.empty() && inner != std::end(sections)) {
        read_map(entry.second, *inner);
      } else {
        read_value(key, entry.second, section, place_of(entry.first.Mark()) + key + ": ");
      }
    }
  }

  [[nodiscard]] std::string place_of(const YAML::Mark& mark) const {
    return path_ + (mark.is_null() ? "" : ":" + std::to_string(mark.line + 1)) + ": ";
  }
  [[nodiscard]] Settings take_settings() { return std::move(settings_); }

 private:
  void read_value(const std::string& key, const YAML::Node& node, const Section& section, const std::string& place) {
    const Flag* flag =
        find_flag(std::string(key.starts_with("allowed-") ? section.allowed_prefix : section.flag_prefix) + key);
    auto text = text_of(node);
    if (!text)
      return out_.refuse(place + (flag == nullptr ? "etcd has no such section" : "takes one value, or a list"));
    if (text->empty()) return;
    if (flag == nullptr || flag->name == "config-file" || flag->name == "help" || flag->name == "version") {
      if (*text == "false") return;
      if (!section.allowed_prefix.empty()) return out_.refuse(place + "no such setting in " + std::string(section.key));
      out_.warnings.push_back(place + "unknown key, ignored" + (flag == nullptr ? suggest_flag(key) : ""));
      return;
    }
    // The file gives durations as numbers of nanoseconds.
    if (flag->name == "watch-progress-notify-interval" && options::parse_count(*text)) *text += "ns";
    const std::string name(flag->name);
    const std::string earlier = settings_.value_of(name, "");
    if (const std::string problem = settings_.set(*flag, *text); !problem.empty()) return out_.refuse(place + problem);
    // Tools write the old name of a setting beside the new one, with its default.
    const bool is_repeated = !keys_.insert(std::string(section.key) + "/" + key).second;
    if (earlier.empty() || earlier == settings_.value_of(name, "")) return;
    if (is_repeated || flag->is_guard) return out_.refuse(place + "was given another value before");
    if (key.starts_with(experimental_prefix)) settings_.values[name] = earlier;
  }

  const std::string& path_;
  Translation& out_;
  Settings settings_;
  std::set<std::string> keys_;
};

}  // namespace

Settings read_config_file(const std::string& path, const std::string& text, Translation& out) {
  // A template that failed leaves such a file. With the defaults the member would found a new cluster in another folder.
  if (base::trimmed(text).empty()) out.refuse(path + ": the file is empty");
  ConfigReader reader(path, out);
  try {
    reader.read_map(YAML::Load(text), top_level);
  } catch (const YAML::Exception& error) {
    out.refuse(reader.place_of(error.mark) + "not valid YAML: " + error.msg);
  }
  return reader.take_settings();
}

}  // namespace whitewater::etcd
