#include "options/value.hpp"

#include <algorithm>
#include <array>
#include <charconv>
#include <limits>
#include <utility>

#include "base/text.hpp"

namespace whitewater::options {
namespace {

// The largest edit distance at which a name is suggested for a typo. A more distant suggestion would confuse more than
// help.
constexpr std::size_t suggestion_edits_max = 4;

std::size_t count_digits(std::string_view text) { return std::min(text.find_first_not_of("0123456789"), text.size()); }

// A number in any notation that YAML, Helm or a spreadsheet may produce, such as "1000", "1000.0" or "1e+06". Its value
// is digits * 10^exponent.
struct Decimal {
  std::string digits;
  int exponent = 0;
};

// Parses the number at the start of `text` and removes it from `text`. Returns nullopt if `text` does not start with a
// digit.
std::optional<Decimal> take_decimal(std::string_view& text) {
  constexpr std::size_t exponent_digits_max = 3;
  const std::size_t whole = count_digits(text);
  if (whole == 0) return std::nullopt;
  Decimal number{std::string(text.substr(0, whole)), 0};
  text.remove_prefix(whole);
  const std::size_t places = text.starts_with('.') ? count_digits(text.substr(1)) : 0;
  if (places != 0) {
    number.digits += text.substr(1, places);
    number.exponent = -static_cast<int>(places);
    text.remove_prefix(1 + places);
  }
  if (!text.starts_with('e') && !text.starts_with('E')) return number;
  const bool has_sign = text.size() > 1 && (text[1] == '+' || text[1] == '-');
  const std::string_view power = text.substr(has_sign ? 2 : 1);
  const std::size_t size = count_digits(power);
  // If no digits or too many digits follow, the "e" is not an exponent but the start of an unknown unit.
  if (size == 0 || size > exponent_digits_max) return number;
  int exponent = 0;
  std::from_chars(power.data(), power.data() + size, exponent);
  number.exponent += has_sign && text[1] == '-' ? -exponent : exponent;
  text = power.substr(size);
  return number;
}

// Returns `number` times `factor`, or nullopt if the product is not an integer or does not fit into 64 bits.
std::optional<std::uint64_t> multiply(Decimal number, std::uint64_t factor) {
  while (number.digits.size() > 1 && number.digits.back() == '0') {
    number.digits.pop_back();
    ++number.exponent;
  }
  std::uint64_t value = 0;
  const char* end = number.digits.data() + number.digits.size();
  if (std::from_chars(number.digits.data(), end, value).ec != std::errc{}) return std::nullopt;
  if (value == 0) return 0;
  const auto raise = [&value](std::uint64_t by) {
    const bool fits = value <= std::numeric_limits<std::uint64_t>::max() / by;
    value *= by;
    return fits;
  };
  if (!raise(factor)) return std::nullopt;
  for (; number.exponent > 0; --number.exponent) {
    if (!raise(10)) return std::nullopt;
  }
  for (; number.exponent < 0; ++number.exponent) {
    if (value % 10 != 0) return std::nullopt;
    value /= 10;
  }
  return value;
}

struct Unit {
  std::string_view name;  // The unit's suffix, in lower case.
  std::uint64_t factor;
};

template <std::size_t N>
std::optional<std::uint64_t> parse_with_unit(std::string_view text, const std::array<Unit, N>& units) {
  text = base::trimmed(text);
  const auto number = take_decimal(text);
  if (!number) return std::nullopt;
  const std::string suffix = folded(text);
  for (const Unit& unit : units) {
    if (unit.name == suffix) return multiply(*number, unit.factor);
  }
  return std::nullopt;
}

// Returns the Levenshtein distance between two short names. It ignores case and treats '-' and '_' as equal.
std::size_t edit_distance(std::string_view a, std::string_view b) {
  const auto fold = [](char c) { return c == '-' ? '_' : base::lower(c); };
  std::vector<std::size_t> row(b.size() + 1);
  for (std::size_t j = 0; j <= b.size(); ++j) row[j] = j;
  for (std::size_t i = 1; i <= a.size(); ++i) {
    std::size_t diagonal = row[0];
    row[0] = i;
    for (std::size_t j = 1; j <= b.size(); ++j) {
      const std::size_t above = row[j];
      const std::size_t replace = diagonal + (fold(a[i - 1]) == fold(b[j - 1]) ? 0 : 1);
      row[j] = std::min({above + 1, row[j - 1] + 1, replace});
      diagonal = above;
    }
  }
  return row[b.size()];
}

}  // namespace

bool is_quoted(std::string_view text) {
  constexpr std::array<std::pair<std::string_view, std::string_view>, 4> quotes{
      {{"\"", "\""}, {"'", "'"}, {"\u201c", "\u201d"}, {"\u2018", "\u2019"}}};
  return std::any_of(quotes.begin(), quotes.end(), [text](const auto& pair) {
    return text.size() > pair.first.size() && text.starts_with(pair.first) && text.ends_with(pair.second);
  });
}

std::string folded(std::string_view text) {
  std::string small(base::trimmed(text));
  std::transform(small.begin(), small.end(), small.begin(), base::lower);
  return small;
}

std::optional<std::uint64_t> parse_count(std::string_view text) {
  static constexpr std::array<Unit, 1> units{{{"", 1}}};
  return parse_with_unit(text, units);
}

std::optional<std::uint64_t> parse_amount(std::string_view text) {
  static constexpr std::array<Unit, 4> units{{{"", 1}, {"k", 1000}, {"m", 1'000'000}, {"g", 1'000'000'000}}};
  constexpr std::size_t group_digits = 3;
  text = base::trimmed(text);
  // Reject a lower-case "m" as ambiguous, because it means a thousandth in Kubernetes and a minute elsewhere.
  if (text.ends_with('m')) return std::nullopt;
  // Accept a separator only before a group of exactly three digits, because "1,5" is a fraction in many countries.
  std::string digits(text.substr(0, count_digits(text)));
  const bool has_groups = !digits.empty() && digits.size() <= group_digits && digits.front() != '0';
  text.remove_prefix(digits.size());
  while (has_groups && (text.starts_with(',') || text.starts_with('_')) &&
         count_digits(text.substr(1)) == group_digits) {
    digits += text.substr(1, group_digits);
    text.remove_prefix(1 + group_digits);
  }
  return parse_with_unit(digits.append(text), units);
}

bool is_fraction(std::string_view text) {
  text = base::trimmed(text);
  const auto number = take_decimal(text);
  return number && number->exponent < 0 && !multiply(*number, 1);
}

std::optional<std::uint64_t> parse_bytes(std::string_view text) {
  constexpr std::uint64_t k = 1024;
  static constexpr std::array<Unit, 18> units{{{"", 1},
                                               {"b", 1},
                                               {"k", k},
                                               {"ki", k},
                                               {"kib", k},
                                               {"kb", 1000},
                                               {"m", k * k},
                                               {"mi", k * k},
                                               {"mib", k * k},
                                               {"mb", 1000 * 1000},
                                               {"g", k * k * k},
                                               {"gi", k * k * k},
                                               {"gib", k * k * k},
                                               {"gb", 1000 * 1000 * 1000},
                                               {"t", k * k * k * k},
                                               {"ti", k * k * k * k},
                                               {"tib", k * k * k * k},
                                               {"tb", 1000ULL * 1000 * 1000 * 1000}}};
  return parse_with_unit(text, units);
}

std::optional<std::uint64_t> parse_milliseconds(std::string_view text) {
  static constexpr std::array<Unit, 5> units{{{"", 1}, {"ms", 1}, {"s", 1000}, {"m", 60'000}, {"h", 3'600'000}}};
  return parse_with_unit(text, units);
}

std::optional<std::chrono::nanoseconds> parse_duration(std::string_view text) {
  static constexpr std::array<std::pair<std::string_view, double>, 7> units{
      {{"ns", 1}, {"us", 1e3}, {"µs", 1e3}, {"ms", 1e6}, {"s", 1e9}, {"m", 60e9}, {"h", 3600e9}}};
  constexpr double nanoseconds_max = 9e18;
  if (text == "0") return std::chrono::nanoseconds{0};
  if (text.empty()) return std::nullopt;
  double sum = 0;
  while (!text.empty()) {
    const std::size_t digits = std::min(text.find_first_not_of("0123456789."), text.size());
    double number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + digits, number, std::chars_format::fixed);
    if (error != std::errc() || end != text.data() + digits) return std::nullopt;
    text.remove_prefix(digits);
    const std::string_view name = text.substr(0, text.find_first_of("0123456789."));
    const auto* unit = std::find_if(units.begin(), units.end(), [&](const auto& one) { return one.first == name; });
    if (unit == units.end()) return std::nullopt;
    text.remove_prefix(name.size());
    sum += number * unit->second;
    if (sum > nanoseconds_max) return std::nullopt;
  }
  return std::chrono::nanoseconds{static_cast<std::int64_t>(sum)};
}

std::optional<bool> parse_bool(std::string_view text) {
  const std::string word = folded(text);
  for (const std::string_view yes : {"true", "yes", "on", "1"}) {
    if (word == yes) return true;
  }
  for (const std::string_view no : {"false", "no", "off", "0"}) {
    if (word == no) return false;
  }
  return std::nullopt;
}

std::string format_bytes(std::uint64_t bytes) {
  static constexpr std::array<std::string_view, 5> units{"", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  while (bytes != 0 && bytes % 1024 == 0 && unit + 1 < units.size()) {
    bytes /= 1024;
    ++unit;
  }
  return std::to_string(bytes).append(units[unit]);
}

std::vector<std::string> split_list(std::string_view text) {
  std::vector<std::string> parts;
  while (true) {
    const auto comma = text.find(',');
    const auto part = base::trimmed(text.substr(0, comma));
    if (!part.empty()) parts.emplace_back(part);
    if (comma == std::string_view::npos) return parts;
    text.remove_prefix(comma + 1);
  }
}

std::string join_list(const std::vector<std::string>& parts, std::string_view separator) {
  std::string text;
  for (const std::string& part : parts) text.append(text.empty() ? "" : separator).append(part);
  return text;
}

std::optional<std::string> nearest_name(std::string_view name, const std::vector<std::string>& candidates) {
  constexpr std::size_t name_bytes_max = 128;  // This limit bounds the work that a maliciously long name can cause.
  if (name.size() > name_bytes_max) return std::nullopt;
  const std::string* best = nullptr;
  std::size_t best_edits = suggestion_edits_max + 1;
  for (const std::string& candidate : candidates) {
    // A name that is a substring of a candidate also counts as a near miss, such as "--election-timeout" for
    // "--election-timeout-ms".
    const bool is_part = name.size() >= 4 && candidate.find(name) != std::string::npos;
    const std::size_t edits = is_part ? 1 : edit_distance(name, candidate);
    if (edits < best_edits) {
      best = &candidate;
      best_edits = edits;
    }
  }
  if (best == nullptr || best_edits * 2 > std::max(name.size(), best->size())) return std::nullopt;
  return *best;
}

bool is_service_link_variable(std::string_view name) {
  const auto holds = [&](std::string_view part) { return name.find(part) != std::string_view::npos; };
  return name.ends_with("_PORT") || name.ends_with("_HOST") || holds("_SERVICE_") || holds("_TCP") || holds("_UDP") ||
         holds("_SCTP");
}

}  // namespace whitewater::options
