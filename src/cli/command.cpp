#include "cli/command.hpp"

#include <limits>

#include "base/assert.hpp"
#include "base/number.hpp"
#include "options/value.hpp"

namespace whitewater::cli {

Flags operator+(Flags first, const Flags& second) {
  first.insert(first.end(), second.begin(), second.end());
  return first;
}

const FlagValue& Line::value(std::string_view flag) const {
  const auto found = values.find(flag);
  WW_ASSERT(found != values.end());
  return found->second;
}

void check_word_count(const Line& line) {
  std::size_t used = 0;
  for (const Argument& argument : line.command->arguments) {
    if (argument.name.starts_with("[--")) continue;
    if (argument.name.ends_with("...]")) return;
    if (++used > line.words.size() && !argument.name.starts_with('[')) throw WrongLine{argument.name + " is required"};
  }
  if (used < line.words.size()) throw WrongLine{"The following argument was not expected: " + line.words[used]};
}

WrongLine is_not(std::string_view name, const std::string& text, std::string_view kind, int etcdctl_exit) {
  return {std::string(name) + ": \"" + text + "\" is not " + std::string(kind), etcdctl_exit};
}

std::optional<std::int64_t> read_int64(std::string_view text) {
  const auto count = options::parse_amount(text);
  if (!count || *count > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) return std::nullopt;
  return static_cast<std::int64_t>(*count);
}

std::int64_t read_signed(std::string_view name, const std::string& text, std::string_view kind, int etcdctl_exit) {
  const auto number = base::parse_number<std::int64_t>(text);
  if (!number) throw is_not(name, text, kind, etcdctl_exit);
  return *number;
}

std::int64_t read_lease_id(std::string_view name, const std::string& text) {
  const auto id = base::parse_number<std::int64_t>(text, 16);
  if (!id || *id < 0) throw is_not(name, text, "the hexadecimal id that whitewater lease list prints");
  return *id;
}

base::ClusterId read_cluster_id(const Line& line) {
  const auto id = base::parse_number<std::uint64_t>(line.text("--cluster"), 16);
  if (!id) throw is_not("--cluster", line.text("--cluster"), "a cluster's id as `snapshot status` prints it");
  return base::ClusterId(*id);
}

std::uint32_t read_member_count(const Line& line, std::string_view flag) {
  constexpr std::uint64_t members_max = 64;
  const auto members = options::parse_count(line.text(flag));
  if (!members || *members == 0 || *members > members_max) throw is_not(flag, line.text(flag), "a number from 1 to 64");
  return static_cast<std::uint32_t>(*members);
}

}  // namespace whitewater::cli
