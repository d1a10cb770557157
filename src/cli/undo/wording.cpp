#include "cli/undo/wording.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "api/json/base64.hpp"
#include "base/utf8.hpp"

namespace whitewater::cli {

std::string with_commas(std::uint64_t number) { return fmt::format("{}", fmt::group_digits(number)); }

std::string count_of(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", with_commas(count), noun, count == 1 ? "" : "s");
}

std::string describe_duration(std::chrono::milliseconds duration) {
  if (duration.count() < 1000) return "under 1 s";
  const std::int64_t seconds = (duration.count() + 500) / 1000;
  if (seconds < 120) return fmt::format("{} s", seconds);
  return seconds < 7200 ? fmt::format("{} min", seconds / 60) : fmt::format("{} h", seconds / 3600);
}

const char* name_of(undo::Kind kind) {
  if (kind == undo::Kind::added) return "added";
  return kind == undo::Kind::changed ? "changed" : "deleted";
}

boost::json::object json_of_key(std::string_view key) {
  std::string exact;
  api::append_base64(exact, key);
  return {{"key", base::key_text(key)}, {"key_base64", exact}};
}

std::string shell_word(std::string_view text) {
  constexpr std::string_view plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=.,:/@";
  if (!text.empty() && text.find_first_not_of(plain) == std::string_view::npos) return std::string(text);
  std::string word = "'";
  for (const char c : text) word += c == '\'' ? std::string(R"('\'')") : std::string(1, c);
  return word + "'";
}

std::string selection_of_key(std::string_view key, bool is_prefix) {
  std::string text;
  for (const char c : base::key_text(key)) text += c == '*' ? std::string(R"(\x2a)") : std::string(1, c);
  if (text.starts_with('-')) text.replace(0, 1, R"(\x2d)");
  if (text.ends_with('/') && !is_prefix) text.replace(text.size() - 1, 1, R"(\x2f)");
  return shell_word(text) + (text == key ? "" : " --escaped") + (is_prefix && !key.ends_with('/') ? " --prefix" : "");
}

std::string describe_unmatched(const std::vector<std::string>& patterns) {
  return fmt::format("no key matches {}. A prefix ends with /, or needs --prefix; a pattern needs quotes in a shell",
                     fmt::join(patterns, ", nor "));
}

}  // namespace whitewater::cli
