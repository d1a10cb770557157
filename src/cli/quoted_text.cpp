#include "cli/quoted_text.hpp"

#include <algorithm>
#include <cstdint>
#include <iterator>

#include "base/ids.hpp"
#include "base/number.hpp"
#include "base/text.hpp"
#include "base/utf8.hpp"

namespace whitewater::cli {
namespace {

constexpr std::string_view escaped_as = "abfnrtv\\\"";
constexpr std::string_view escape_of = "\a\b\f\n\r\t\v\\\"";
constexpr std::uint32_t code_point_max = 0x10FFFF;

void append_utf8(std::string& out, std::uint32_t point) {
  const auto tail = [&](int shift) { out.push_back(static_cast<char>(0x80 | ((point >> shift) & 0x3F))); };
  if (point < 0x80) {
    out.push_back(static_cast<char>(point));
  } else if (point < 0x800) {
    out.push_back(static_cast<char>(0xC0 | (point >> 6)));
    tail(0);
  } else if (point < 0x10000) {
    out.push_back(static_cast<char>(0xE0 | (point >> 12)));
    tail(6);
    tail(0);
  } else {
    out.push_back(static_cast<char>(0xF0 | (point >> 18)));
    tail(12);
    tail(6);
    tail(0);
  }
}

// Decodes the escape sequence at the start of `rest`, whose backslash is already consumed. Removes the sequence from
// `rest` and appends its bytes to `out`. Returns false if it is invalid.
bool take_escape(std::string_view& rest, std::string& out) {
  if (rest.empty()) return false;
  const char kind = rest.front();
  if (const auto at = escaped_as.find(kind); at != std::string_view::npos) {
    out.push_back(escape_of[at]);
    rest.remove_prefix(1);
    return true;
  }
  const bool is_octal = kind >= '0' && kind <= '7';
  const std::size_t digits = is_octal ? 3 : kind == 'x' ? 2 : kind == 'u' ? 4 : kind == 'U' ? 8 : 0;
  if (!is_octal) rest.remove_prefix(1);
  if (digits == 0 || rest.size() < digits) return false;
  const auto read = base::parse_number<std::uint32_t>(rest.substr(0, digits), is_octal ? 8 : 16);
  if (!read) return false;
  const std::uint32_t value = *read;
  rest.remove_prefix(digits);
  if (is_octal || kind == 'x') {
    if (value > 0xFF) return false;
    out.push_back(static_cast<char>(value));
    return true;
  }
  if (value > code_point_max || (value >= 0xD800 && value <= 0xDFFF)) return false;
  append_utf8(out, value);
  return true;
}

bool is_blank(char c) { return c == ' ' || (c >= '\t' && c <= '\r'); }

}  // namespace

std::string quote(std::string_view text) {
  std::string out = "\"";
  while (!text.empty()) {
    const std::size_t size = static_cast<unsigned char>(text.front()) < 0x80 ? 1 : base::utf8_sequence_length(text);
    const std::string_view sequence = text.substr(0, std::max<std::size_t>(size, 1));
    const std::uint32_t point = size == 0 ? 0 : base::code_point_of(sequence);
    const auto escape = escape_of.find(text.front());
    if (escape != std::string_view::npos) {
      out.append("\\").push_back(escaped_as[escape]);
    } else if (base::is_printable(point)) {
      out.append(sequence);
    } else if (size <= 1) {
      out.append(base::hex_escaped(sequence, [](unsigned char) { return false; }));
    } else {
      out.append(point > 0xFFFF ? "\\U" + base::to_hex(point).substr(8) : "\\u" + base::to_hex(point).substr(12));
    }
    text.remove_prefix(sequence.size());
  }
  return out + "\"";
}

std::optional<Unquoted> unquote(std::string_view line, std::size_t begin) {
  if (begin >= line.size() || line[begin] != '"') return std::nullopt;
  std::string text;
  std::string_view rest = line.substr(begin + 1);
  while (!rest.empty()) {
    const char c = rest.front();
    rest.remove_prefix(1);
    if (c == '"') return Unquoted{std::move(text), line.size() - rest.size()};
    if (c != '\\') {
      text.push_back(c);
    } else if (!take_escape(rest, text)) {
      return std::nullopt;
    }
  }
  return std::nullopt;
}

std::optional<std::string> unescape(std::string_view text) {
  std::string bytes;
  while (!text.empty()) {
    const char c = text.front();
    text.remove_prefix(1);
    if (c != '\\') {
      bytes.push_back(c);
    } else if (!take_escape(text, bytes)) {
      return std::nullopt;
    }
  }
  return bytes;
}

std::optional<std::vector<std::string>> split_words(std::string_view line) {
  std::vector<std::string> words;
  std::size_t at = 0;
  while (at < line.size()) {
    if (is_blank(line[at])) {
      ++at;
    } else if (line[at] == '"') {
      auto word = unquote(line, at);
      if (!word) return std::nullopt;
      words.push_back(std::move(word->text));
      at = word->end;
    } else if (line[at] == '\'') {
      const auto end = line.find('\'', at + 1);
      if (end == std::string_view::npos) return std::nullopt;
      words.emplace_back(line.substr(at + 1, end - at - 1));
      at = end + 1;
    } else {
      const auto* end = std::find_if(line.begin() + at, line.end(), is_blank);
      words.emplace_back(line.begin() + at, end);
      at = static_cast<std::size_t>(end - line.begin());
    }
  }
  return words;
}

}  // namespace whitewater::cli
