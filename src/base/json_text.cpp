#include "base/json_text.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/parser.hpp>
#include <boost/nowide/utf/utf.hpp>
#include <iterator>
#include <utility>
#include <vector>

namespace whitewater::base {
namespace {

namespace json = boost::json;
namespace utf = boost::nowide::utf;

constexpr std::string_view blanks = " \t\r\n";
constexpr std::string_view utf8_mark = "\xef\xbb\xbf";

// Converts UTF-16 to UTF-8. A trailing odd byte is dropped, and an unpaired surrogate becomes U+FFFD. Neither occurs in
// an intact JSON file.
std::string from_utf16(std::string_view bytes, bool is_little_endian) {
  std::u16string units;
  units.reserve(bytes.size() / 2);
  for (std::size_t at = 0; at + 1 < bytes.size(); at += 2) {
    const auto first = static_cast<unsigned char>(bytes[at]);
    const auto second = static_cast<unsigned char>(bytes[at + 1]);
    units += static_cast<char16_t>(is_little_endian ? first | second << 8 : first << 8 | second);
  }
  std::string text;
  text.reserve(units.size());
  for (auto unit = units.cbegin(); unit != units.cend();) {
    const auto point = utf::utf_traits<char16_t>::decode(unit, units.cend());
    const bool is_character = point != utf::illegal && point != utf::incomplete;
    utf::utf_traits<char>::encode(is_character ? point : 0xfffd, std::back_inserter(text));
  }
  return text;
}

// A syntax error: its byte offset, and a message that explains how to fix it.
struct Fault {
  std::size_t at = 0;
  std::string text;
};

// Returns the error for a file that ends too early. It points at the innermost string or bracket that is still open.
Fault fault_of_end(std::string_view text) {
  std::vector<std::size_t> open;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    const bool is_in_text = !open.empty() && text[open.back()] == '"';
    if (is_in_text && c == '\\') {
      ++at;
    } else if (c == '"' && !is_in_text) {
      open.push_back(at);
    } else if (is_in_text ? c == '"' : (c == '}' || c == ']') && !open.empty()) {
      open.pop_back();
    } else if (!is_in_text && (c == '{' || c == '[')) {
      open.push_back(at);
    }
  }
  if (open.empty()) return {text.size(), "the file ends before its value"};
  const char opening = text[open.back()];
  const std::string closing = opening == '{' ? "}" : opening == '[' ? "]" : "\"";
  return {open.back(), std::string("this ") + opening + " is never closed: add the missing " + closing};
}

bool is_character(std::string_view text) {
  const auto* first = text.data();
  const auto point = utf::utf_traits<char>::decode(first, text.data() + text.size());
  return point != utf::illegal && point != utf::incomplete;
}

// Returns the error for a parse failure at offset `at`. It recognizes common mistakes by the character there and the
// one before it.
Fault fault_at(std::string_view text, std::size_t at) {
  const char c = text[at];
  const auto before = at == 0 ? std::string_view::npos : text.find_last_not_of(blanks, at - 1);
  if (c == '/' || c == '#') return {at, "JSON has no comments: delete this one"};
  if (static_cast<signed char>(c) < 0) {
    return {at, is_character(text.substr(at)) ? "this character may stand in a text only, and texts in \""
                                              : "this is no UTF-8: save the file in that encoding"};
  }
  if (at != 0 && text[at - 1] == '\\') return {at - 1, R"(a \ in a text is written \\)"};
  const bool is_line_end = c == '\n' || (c == '\r' && text.substr(at + 1, 1) == "\n");
  if (c == '\r' && !is_line_end) return {at, "a line end may not stand in a text: delete this one"};
  if (is_line_end) return {at, "a text is not closed in this line: add the missing \""};
  if (before == std::string_view::npos) return {at, "a JSON object begins with {"};
  const char last = text[before];
  if (last == ',' && (c == '}' || c == ']'))
    return {before, std::string("delete this comma: nothing follows but ") + c};
  const bool is_value_over = last == '"' || last == '}' || last == ']' || (last >= '0' && last <= '9');
  if (is_value_over && (c == '"' || c == '{' || c == '[')) return {at, "a comma or a colon is missing before this"};
  if (c == ',' || c == '}' || c == ']') return {at, "something is missing before this"};
  const std::string found = c < ' ' || c == '"' ? "this" : std::string("\"") + c + "\"";
  return {at, found + " has no meaning here: names and texts stand in double quotes"};
}

std::string describe(std::string_view text, const Fault& fault) {
  const std::string_view before = text.substr(0, fault.at);
  const auto line = std::count(before.begin(), before.end(), '\n') + 1;
  // On the first line, rfind() returns npos, and npos + 1 wraps to 0.
  const std::string_view in_line = before.substr(before.rfind('\n') + 1);
  // Count the column in characters rather than bytes, as editors do.
  const auto column = std::count_if(in_line.begin(), in_line.end(), [](char c) { return (c & 0xc0) != 0x80; }) + 1;
  return "line " + std::to_string(line) + ", column " + std::to_string(column) + ": " + fault.text;
}

}  // namespace

std::string to_utf8(std::string_view file) {
  if (file.starts_with(utf8_mark)) return std::string(file.substr(utf8_mark.size()));
  if (file.starts_with("\xff\xfe")) return from_utf16(file.substr(2), true);
  if (file.starts_with("\xfe\xff")) return from_utf16(file.substr(2), false);
  const bool is_long_enough = file.size() >= 2;
  if (is_long_enough && file[0] != '\0' && file[1] == '\0') return from_utf16(file, true);
  if (is_long_enough && file[0] == '\0' && file[1] != '\0') return from_utf16(file, false);
  return std::string(file);
}

JsonText parse_json(std::string_view text, std::size_t depth_max) {
  json::parse_options options;
  options.max_depth = depth_max;
  json::parser parser({}, options);
  boost::system::error_code error;
  const std::size_t read = parser.write_some(text.data(), text.size(), error);
  if (!error && read == text.size()) return {parser.release(), {}};
  if (error == json::error::incomplete) return {{}, describe(text, fault_of_end(text))};
  if (error == json::error::too_deep) return {{}, describe(text, {read, "lists and objects are nested too deep"})};
  if (!error) return {{}, describe(text, {read, "the JSON is over before this: delete what follows"})};
  return {{}, describe(text, read < text.size() ? fault_at(text, read) : fault_of_end(text))};
}

std::set<std::string> repeated_keys(std::string_view text) {
  std::set<std::string> seen;
  std::set<std::string> repeated;
  int depth = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    if (text[at] == '{' || text[at] == '[') ++depth;
    if (text[at] == '}' || text[at] == ']') --depth;
    if (text[at] != '"') continue;
    const std::size_t begin = at++;
    while (text[at] != '"') at += text[at] == '\\' ? 2 : 1;
    if (depth != 1 || text[text.find_first_not_of(blanks, at + 1)] != ':') continue;
    const std::string key(json::parse(text.substr(begin, at + 1 - begin)).get_string());
    if (!seen.insert(key).second) repeated.insert(key);
  }
  return repeated;
}

}  // namespace whitewater::base
