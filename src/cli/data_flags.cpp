#include "cli/data_flags.hpp"

#include <CLI/CLI.hpp>
#include <utility>

#include "cli/common_flags.hpp"
#include "options/command_line.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

constexpr std::string_view whole_store = std::string_view("\0", 1);

std::optional<std::string> read_data_numbers(const DataValues& values, CliCommand& command) {
  const struct {
    const char* flag;
    const std::string& text;
    std::int64_t& number;
    const char* kind;
  } numbers[] = {{"--rev", values.revision, command.revision, "a revision"},
                 {"--limit", values.limit, command.limit, "a number"},
                 {"--min-mod-rev", values.mod_min, command.mod_revision_min, "a revision"},
                 {"--max-mod-rev", values.mod_max, command.mod_revision_max, "a revision"},
                 {"--min-create-rev", values.create_min, command.create_revision_min, "a revision"},
                 {"--max-create-rev", values.create_max, command.create_revision_max, "a revision"}};
  for (const auto& [flag, text, number, kind] : numbers) {
    const auto read = read_int64(text);
    if (!read) return std::string(flag) + ": \"" + text + "\" is not " + kind;
    number = *read;
  }
  const auto lease = read_lease_id(values.lease);
  if (!lease) return "--lease: \"" + values.lease + "\" is not the hexadecimal id that whitewater lease list prints";
  command.lease = *lease;
  return std::nullopt;
}

std::optional<std::string> read_words(const DataValues& values, CliCommand& command) {
  if (values.consistency != "l" && values.consistency != "s") {
    return "--consistency: \"" + values.consistency + "\" is not l (linearizable) or s (serializable)";
  }
  command.serializable = command.serializable || values.consistency == "s";
  command.sort_order = options::folded(values.order);
  if (!command.sort_order.empty() && command.sort_order != "ascend" && command.sort_order != "descend") {
    return "--order: \"" + values.order + "\" is not ASCEND|DESCEND";
  }
  command.sort_by = options::folded(values.sort_by);
  for (const char* known : {"", "create", "key", "modify", "value", "version"}) {
    if (command.sort_by == known) return std::nullopt;
  }
  return "--sort-by: \"" + values.sort_by + "\" is not CREATE|KEY|MODIFY|VALUE|VERSION";
}

std::optional<std::string> read_range(const DataValues& values, CliCommand& command) {
  command.key = values.key.value_or("");
  command.range_end = values.range_end;
  if (command.prefix && command.from_key) return "--prefix and --from-key contradict each other";
  if (command.range_end && (command.prefix || command.from_key)) {
    return "RANGE_END: --prefix and --from-key have an end already; leave one out";
  }
  // As in etcdctl, an empty prefix means all keys. The API itself refuses an empty key.
  if (command.key.empty() && (command.prefix || command.from_key)) command.key = whole_store;
  if (command.key.empty()) return "the key must not be empty";
  return std::nullopt;
}

std::optional<std::string> check_put(const DataValues& values, CliCommand& command) {
  if (command.ignore_value && values.value) return "--ignore-value: keeps the value that is there; leave VALUE out";
  if (!command.ignore_value && !values.value) return "VALUE is required";
  if (command.ignore_lease && command.lease != 0) return "--ignore-lease: keeps the lease; leave --lease out";
  command.value = values.value.value_or("");
  return std::nullopt;
}

}  // namespace

void add_put_flags(CLI::App& app, DataValues& values, CliCommand& command) {
  app.add_option("KEY", values.key, "key to write")->required();
  app.add_option("VALUE", values.value, "value, or - for standard input");
  app.add_option("--lease", values.lease, "the key is deleted when this lease ends (whitewater lease grant)")
      ->type_name("ID");
  app.add_flag("--prev-kv", command.prev_kv, "print the key and the value before this write");
  app.add_flag("--ignore-value", command.ignore_value, "keep the value; for a change of the lease");
  app.add_flag("--ignore-lease", command.ignore_lease, "keep the lease of the key");
}

void add_get_flags(CLI::App& app, DataValues& values, CliCommand& command) {
  app.add_option("KEY", values.key, "key, or the prefix with --prefix")->required();
  app.add_option("RANGE_END", values.range_end, "with --range: every key from KEY on, and before this one");
  app.add_flag("--prefix", command.prefix, "every key that starts with KEY");
  app.add_flag("--from-key", command.from_key, "every key from KEY on");
  app.add_flag("--range", command.is_range, "confirms that RANGE_END is meant");
  app.add_option("--rev", values.revision, "as of this revision; 0: now")->type_name("N");
  app.add_option("--limit", values.limit, "at most this many keys; 0: all")->type_name("N");
  app.add_option("--order", values.order, "ASCEND or DESCEND")->type_name("ORDER");
  app.add_option("--sort-by", values.sort_by, "CREATE, KEY, MODIFY, VALUE or VERSION")->type_name("WHAT");
  app.add_flag("--keys-only", command.keys_only, "keys without values");
  app.add_flag("--value-only,--print-value-only", command.values_only, "values without keys");
  app.add_flag("--count-only", command.count_only, "only the number of keys");
  app.add_flag("--serializable", command.serializable, "the member's own state: works without a leader, may be old");
  app.add_option("--consistency", values.consistency, "l: as now; s: the same as --serializable")->type_name("l|s");
  app.add_option("--min-mod-rev", values.mod_min, "only keys that were changed at this revision or later")
      ->type_name("N");
  app.add_option("--max-mod-rev", values.mod_max, "only keys that were not changed after this revision")
      ->type_name("N");
  app.add_option("--min-create-rev", values.create_min, "only keys that were created at this revision or later")
      ->type_name("N");
  app.add_option("--max-create-rev", values.create_max, "only keys that were not created after this revision")
      ->type_name("N");
}

void add_del_flags(CLI::App& app, DataValues& values, CliCommand& command) {
  app.add_option("KEY", values.key, "key, or the prefix with --prefix")->required();
  app.add_option("RANGE_END", values.range_end, "with --range: every key from KEY on, and before this one");
  app.add_flag("--prefix", command.prefix, "every key that starts with KEY");
  app.add_flag("--from-key", command.from_key, "every key from KEY on");
  app.add_flag("--range", command.is_range, "confirms that RANGE_END is meant");
  app.add_flag("--prev-kv", command.prev_kv, "print the keys and values that were deleted");
}

std::optional<std::string> read_data_values(const DataValues& values, CliCommand& command) {
  for (const auto& problem :
       {read_data_numbers(values, command), read_words(values, command), read_range(values, command)}) {
    if (problem) return problem;
  }
  if (command.verb == CliVerb::put) return check_put(values, command);
  if (command.range_end && !command.is_range) {
    return "RANGE_END: means every key from KEY on, and before RANGE_END. Add --range if that is meant";
  }
  if (command.keys_only && command.values_only) return "--keys-only and --value-only contradict each other";
  return std::nullopt;
}

std::variant<CliCommand, std::string> parse_data_words(const std::vector<std::string>& words) {
  CliCommand command;
  DataValues values;
  CLI::App app;
  app.set_help_flag();
  const std::string verb = words.empty() ? "" : words.front();
  if (verb == "put") {
    command.verb = CliVerb::put;
    add_put_flags(app, values, command);
  } else if (verb == "get") {
    command.verb = CliVerb::get;
    add_get_flags(app, values, command);
    command.is_range = true;  // a transaction's text is not typed in passing
  } else if (verb == "del") {
    command.verb = CliVerb::del;
    add_del_flags(app, values, command);
    command.is_range = true;
  } else {
    return "a request is put, get or del";
  }
  try {
    options::parse_command_line(app, std::span(words).subspan(1));
  } catch (const CLI::ParseError& problem) {
    return std::string(problem.what());
  }
  if (auto problem = read_data_values(values, command)) return std::move(*problem);
  return command;
}

}  // namespace whitewater::cli
