#include "etcd/config_file.hpp"

#include <yaml-cpp/yaml.h>

#include <algorithm>
#include <iterator>
#include <optional>
#include <set>

#include "base/text.hpp"
#include "base/yaml_text.hpp"
#include "options/value.hpp"

namespace whitewater::etcd {
namespace {

// The limit on the size of one setting's value. YAML aliases can make a list far longer than the file that contains it.
constexpr std::size_t value_bytes_max = 64UL << 10;

struct Section {
  std::string_view key;
  std::string_view flag_prefix;
  // The prefix that turns the YAML keys allowed-cn and allowed-hostname into flag names, such as "peer-cert-". It is
  // empty for the sections of etcd's configuration file that are not about TLS.
  std::string_view allowed_prefix;
};
constexpr Section sections[] = {{"client-transport-security", "", "client-cert-"},
                                {"peer-transport-security", "peer-", "peer-cert-"},
                                {"discovery-config", "discovery-", ""},
                                {"socket-options", "socket-", ""}};
constexpr Section top_level;

// Returns a YAML value as the text of a flag, joining a list with commas. Returns nullopt for a value that no flag can
// express.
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
      // Fold the key's case, because etcd's YAML parser ignores the case of keys.
      const std::string key = options::folded(entry.first.Scalar());
      const auto* inner = std::ranges::find(sections, key, &Section::key);
      if (section.key.empty() && inner != std::end(sections)) {
        read_map(entry.second, *inner);
      } else if (section.key == "discovery-config" && (key == "secure" || key == "auth")) {
        // Skip the settings for connecting to the discovery service, which Whitewater never contacts.
        continue;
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
      // Silently ignore an unknown key whose value is "false", because it turns nothing on. Also ignore
      // skip-client-san-verification in the TLS section for clients. etcd accepts it there, but the check that it
      // disables applies only to peer certificates.
      if (*text == "false" || key == "skip-client-san-verification") return;
      if (key == "allowed-cn" && section.key == "client-transport-security") {
        return out_.refuse(place + "is not supported for clients: use allowed-hostname, or users and client-cert-auth");
      }
      if (!section.allowed_prefix.empty()) return out_.refuse(place + "no such setting in " + std::string(section.key));
      out_.warnings.push_back(place + "unknown key, ignored" + (flag == nullptr ? suggest_flag(key) : ""));
      return;
    }
    // In etcd's configuration file, a duration may be a plain number of nanoseconds.
    const bool is_duration = flag->name == "watch-progress-notify-interval" || flag->name == "corrupt-check-time" ||
                             flag->name == "compact-hash-check-time" || flag->name.starts_with("warning-");
    if (is_duration && options::parse_count(*text)) *text += "ns";
    const std::string name(flag->name);
    const std::string earlier = settings_.value_of(name, "");
    if (const std::string problem = settings_.set(*flag, *text); !problem.empty()) return out_.refuse(place + problem);
    // Some generated etcd configuration files set one flag under both its old "experimental-" name and its new name,
    // and the new name must then win. Remember each YAML key, so that such a pair is not mistaken for the same key
    // written twice.
    const bool is_repeated = !keys_.insert(std::string(section.key) + "/" + key).second;
    if (earlier.empty() || earlier == settings_.value_of(name, "")) return;
    if (flag->is_guard) return out_.refuse(place + "was given another value before");
    if (is_repeated) {
      out_.warnings.push_back(place + "was given another value before; the last one counts, as in etcd");
    } else if (key.starts_with(experimental_prefix)) {
      settings_.values[name] = earlier;
    }
  }

  const std::string& path_;
  Translation& out_;
  Settings settings_;
  std::set<std::string> keys_;
};

}  // namespace

Settings read_config_file(const std::string& path, const std::string& text, Translation& out) {
  // Refuse an empty file, which a failed template can leave. With only default settings, the member would bootstrap a
  // new cluster in a different data directory.
  const std::string lines = base::with_line_feeds(text);
  if (base::trimmed(lines).empty()) out.refuse(path + ": the file is empty");
  ConfigReader reader(path, out);
  try {
    reader.read_map(YAML::Load(lines), top_level);
    if (base::has_second_document(lines))
      out.warnings.push_back(path + ": as in etcd, nothing after a further `---` counts");
  } catch (const YAML::Exception& error) {
    out.refuse(reader.place_of(error.mark) + "not valid YAML: " + error.msg);
  }
  Settings settings = reader.take_settings();
  if (settings.values.empty() && out.refusal.empty()) {
    out.warnings.push_back(path + " holds no setting, so this member is a cluster of its own on localhost, in " +
                           settings.data_dir());
  }
  return settings;
}

}  // namespace whitewater::etcd
