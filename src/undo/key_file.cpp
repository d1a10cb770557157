#include "undo/key_file.hpp"

#include <fmt/format.h>
#include <yaml-cpp/yaml.h>

#include <boost/json/serialize.hpp>
#include <charconv>

#include "api/json/base64.hpp"
#include "base/error.hpp"
#include "base/json_text.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"
#include "base/yaml_text.hpp"

namespace whitewater::undo {
namespace {

// Longer keys are written with YAML's explicit "? " indicator, which YAML requires for keys of more than 1,024
// characters.
constexpr std::size_t implicit_key_bytes_max = 1000;
constexpr const char* one_map = "must hold one map from whole keys to their values, as `whitewater export` writes it";
constexpr const char* no_value = R"(its value must be a text in quotes, or {"base64": "..."})";

std::string in_quotes(std::string_view text) {
  return base::printable_json(boost::json::serialize(boost::json::string_view(text)));
}

// Returns whether a YAML literal block preserves `text` exactly, even if an editor trims trailing whitespace from its
// lines.
bool fits_block(std::string_view text) {
  std::string rest(text);
  std::erase_if(rest, [](char c) { return c == '\n' || c == '\t' || c == '\\'; });
  const auto has = [text](std::string_view part) { return text.find(part) != std::string_view::npos; };
  return has("\n") && text.front() > ' ' && !text.ends_with(' ') && !text.ends_with('\t') && !text.ends_with("\n\n") &&
         !has(" \n") && !has("\t\n") && base::key_text(rest) == rest;
}

class KeyFileReader {
 public:
  explicit KeyFileReader(const std::string& name) : name_(name) {}

  Pairs read_json(const std::string& text) {
    const base::JsonText json = base::parse_json(text, 4);
    if (!json.problem.empty()) refuse(json.problem);
    for (const std::string& key : base::repeated_keys(text)) refuse(key, "it is there twice");
    for (const auto& [key, value] : json.value.as_object()) {
      const auto* object = value.if_object();
      const auto* encoded = object != nullptr && object->size() == 1 ? object->if_contains("base64") : nullptr;
      const boost::json::value& scalar = encoded != nullptr ? *encoded : value;
      // Floating-point numbers are rejected too, because parsing loses their spelling: 1.10 would become 1.1.
      if (scalar.is_structured() || scalar.is_null() || scalar.is_double()) refuse(key, no_value);
      add(key, scalar.is_string() ? std::string(scalar.get_string()) : serialize(scalar), encoded != nullptr);
    }
    return std::move(pairs_);
  }

  Pairs read_yaml(const std::string& text) try {
    if (base::has_second_document(text)) refuse(one_map);
    // Append YAML's end-of-document marker. Without it, yaml-cpp would accept a file that is truncated inside a quoted
    // string.
    const YAML::Node map = YAML::Load(text + (text.ends_with('\n') ? "...\n" : "\n...\n"));
    if (!map.IsMap()) refuse(one_map);
    for (const auto& entry : map) {
      if (!entry.first.IsScalar()) refuse(one_map);
      const bool is_encoded = entry.second.IsMap() && entry.second.size() == 1 && entry.second["base64"].IsDefined();
      const YAML::Node scalar = is_encoded ? entry.second["base64"] : entry.second;
      const bool is_binary = scalar.Tag() == "tag:yaml.org,2002:binary";
      const bool is_plain = scalar.Tag().size() == 1 || scalar.Tag() == "tag:yaml.org,2002:str";
      if (!scalar.IsScalar() || (!is_plain && !is_binary)) refuse(entry.first.Scalar(), no_value);
      add(entry.first.Scalar(), scalar.Scalar(), is_encoded || is_binary);
    }
    return std::move(pairs_);
  } catch (const YAML::Exception& error) {
    refuse(fmt::format("line {} is not valid YAML: {}", error.mark.line + 1, base::key_text(error.msg)));
  }

  [[noreturn]] void refuse(const std::string& why) const {
    throw base::FatalError(base::ExitCode::usage, name_ + ": " + why);
  }

 private:
  [[noreturn]] void refuse(std::string_view key, const char* why) const {
    refuse(fmt::format("the key {}: {}", in_quotes(key), why));
  }

  void add(std::string_view written, std::string value, bool is_base64) {
    std::string key;
    for (std::size_t at = 0; at < written.size(); ++at) {
      unsigned byte = 0;
      const std::string_view digits = written.substr(at, 2) == "\\x" ? written.substr(at + 2, 2) : "";
      const bool is_escape =
          digits.size() == 2 && std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.end();
      key += is_escape ? static_cast<char>(byte) : written[at];
      at += is_escape ? 3 : 0;
    }
    if (is_base64) std::erase_if(value, [](char c) { return c == '\n' || c == ' '; });
    if (is_base64 && !api::decode_base64(std::string(value), value)) refuse(written, "its value is no base64");
    if (key.empty()) refuse(written, "it must not be empty");
    // Limit the total size here, because YAML aliases can make the values much larger than the file.
    if ((bytes_ += key.size() + value.size()) > key_file_bytes_max) refuse("holds more than 256 MiB");
    if (!pairs_.emplace(std::move(key), std::move(value)).second) refuse(written, "it is there twice");
  }

  const std::string& name_;
  Pairs pairs_;
  std::size_t bytes_ = 0;
};

}  // namespace

std::string format_entry(KeyFileForm form, std::string_view key, std::string_view value) {
  const bool is_yaml = form == KeyFileForm::yaml;
  std::string entry = base::key_text(key);
  const auto is_plain = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '/' || c == '-' || c == '_' || c == '.';
  };
  if (!is_yaml || !key.starts_with('/') || !std::ranges::all_of(key, is_plain)) entry = in_quotes(entry);
  if (is_yaml && entry.size() > implicit_key_bytes_max) entry = "? " + entry + "\n";
  if (!base::is_text(value)) {
    api::append_base64(entry += R"(: {"base64": ")", value);
    return entry + "\"}";
  }
  if (!is_yaml || !fits_block(value)) return entry + ": " + in_quotes(value);
  entry += value.ends_with('\n') ? ": |" : ": |-";
  while (!value.empty()) {
    const std::string_view line = value.substr(0, value.find('\n'));
    entry.append(line.empty() ? "\n" : "\n  ").append(line);
    value.remove_prefix(std::min(line.size() + 1, value.size()));
  }
  return entry;
}

Pairs read_key_file(const std::string& name, const std::string& bytes) {
  KeyFileReader reader(name);
  const std::string text = base::to_utf8(bytes);
  if (!base::is_text(text)) reader.refuse("is neither UTF-8 nor UTF-16: save it in one of these encodings");
  if (base::trimmed(text).starts_with('{')) return reader.read_json(text);
  return reader.read_yaml(base::with_line_feeds(text));
}

}  // namespace whitewater::undo
