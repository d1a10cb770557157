#include "cli/undo/wording.hpp"

#include <fmt/format.h>

#include "api/json/base64.hpp"
#include "base/utf8.hpp"

namespace whitewater::cli {

std::string with_commas(std::uint64_t number) { return fmt::format("{}", fmt::group_digits(number)); }

std::string count_of(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", with_commas(count), noun, count == 1 ? "" : "s");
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

}  // namespace whitewater::cli
