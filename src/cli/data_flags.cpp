#include "cli/data_flags.hpp"

#include <algorithm>
#include <utility>

#include "cli/parser.hpp"
#include "client/request.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

using etcdserverpb::RangeRequest;

Command range_row(const char* name, const Flags& flags) {
  return {.name = name,
          .arguments = {{"KEY", "key, or the prefix with --prefix", true},
                        {"[RANGE_END]", "with --range: every key from KEY on, and before this one", true}},
          .flags = Flags{{"--prefix", "", "every key that starts with KEY"},
                         {"--from-key", "", "every key from KEY on"},
                         {"--range", "", "confirms that RANGE_END is meant"}} +
                   flags};
}

std::int64_t read_count(const Line& line, std::string_view flag, std::string_view kind = "a revision") {
  const auto number = line.has(flag) ? read_int64(line.text(flag)) : 0;
  if (!number) throw is_not(flag, line.text(flag), kind);
  return *number;
}

// Returns the position of the flag's value in `words`, or 0 if the flag was not given. `words` lists etcdctl's names
// for an enum of the API, in the order of their numbers.
int read_choice(const Line& line, std::string_view flag, const Words& words, std::string_view shown) {
  const std::string word = options::folded(line.text(flag));
  const auto found = word.empty() ? words.begin() : std::ranges::find(words, word);
  if (found == words.end()) throw is_not(flag, line.text(flag), shown);
  return static_cast<int>(found - words.begin());
}

template <class Request>
void read_range(const Line& line, Request& request) {
  const std::string whole_store(1, '\0');
  const bool is_prefix = line.is_on("--prefix");
  const bool is_open = is_prefix || line.is_on("--from-key");
  const bool has_end = line.words.size() > 1;
  if (is_prefix && line.is_on("--from-key")) throw WrongLine{"--prefix and --from-key contradict each other"};
  if (has_end && is_open) throw WrongLine{"RANGE_END: --prefix and --from-key have an end already; leave one out"};
  // As in etcdctl, an empty prefix means all keys. An empty single key is rejected, because the API refuses it.
  if (line.words[0].empty() && !is_open) throw WrongLine{"the key must not be empty"};
  if (has_end && !line.is_on("--range")) {
    throw WrongLine{"RANGE_END: means every key from KEY on, and before RANGE_END. Add --range if that is meant"};
  }
  request.set_key(line.words[0].empty() ? whole_store : line.words[0]);
  if (is_open) request.set_range_end(is_prefix ? client::prefix_range_end(request.key()) : whole_store);
  if (has_end) request.set_range_end(line.words[1]);
}

}  // namespace

Command put_row() {
  return {.name = "put",
          .arguments = {{"KEY", "key to write", true}, {"[VALUE]", "value, or - for standard input"}},
          .flags = {{"--lease", "ID", "the key is deleted when this lease ends (whitewater lease grant)"},
                    {"--prev-kv", "", "print the key and the value before this write"},
                    {"--ignore-value", "", "keep the value; for a change of the lease"},
                    {"--ignore-lease", "", "keep the lease of the key"}}};
}

Command get_row() {
  return range_row("get", {{"--rev", "N", "as of this revision; 0: now"},
                           {"--limit", "N", "at most this many keys; 0: all"},
                           {"--order", "ORDER", "ASCEND or DESCEND"},
                           {"--sort-by", "WHAT", "CREATE, KEY, MODIFY, VALUE or VERSION"},
                           {"--keys-only", "", "keys without values"},
                           {"--value-only", "", "values without keys", "--print-value-only"},
                           {"--count-only", "", "only the number of keys"},
                           {"--serializable", "", "the member's own state: works without a leader, may be old"},
                           {"--consistency", "l|s", "l: as now; s: the same as --serializable"},
                           {"--min-mod-rev", "N", "only keys that were changed at this revision or later"},
                           {"--max-mod-rev", "N", "only keys that were not changed after this revision"},
                           {"--min-create-rev", "N", "only keys that were created at this revision or later"},
                           {"--max-create-rev", "N", "only keys that were not created after this revision"}});
}

Command del_row() { return range_row("del", {{"--prev-kv", "", "print the keys and values that were deleted"}}); }

etcdserverpb::PutRequest put_request_of(const Line& line) {
  etcdserverpb::PutRequest put;
  if (line.has("--lease")) put.set_lease(read_lease_id("--lease", line.text("--lease")));
  put.set_key(line.words[0]);
  put.set_prev_kv(line.is_on("--prev-kv"));
  put.set_ignore_value(line.is_on("--ignore-value"));
  put.set_ignore_lease(line.is_on("--ignore-lease"));
  const bool has_value = line.words.size() > 1;
  if (has_value) put.set_value(line.words[1]);
  if (put.key().empty()) throw WrongLine{"the key must not be empty"};
  if (put.ignore_value() && has_value)
    throw WrongLine{"--ignore-value: keeps the value that is there; leave VALUE out"};
  if (!put.ignore_value() && !has_value) throw WrongLine{"VALUE is required"};
  if (put.ignore_lease() && put.lease() != 0) throw WrongLine{"--ignore-lease: keeps the lease; leave --lease out"};
  return put;
}

RangeRequest range_request_of(const Line& line) {
  RangeRequest range;
  range.set_revision(read_count(line, "--rev"));
  range.set_limit(read_count(line, "--limit", "a number"));
  range.set_min_mod_revision(read_count(line, "--min-mod-rev"));
  range.set_max_mod_revision(read_count(line, "--max-mod-rev"));
  range.set_min_create_revision(read_count(line, "--min-create-rev"));
  range.set_max_create_revision(read_count(line, "--max-create-rev"));
  const std::string consistency = line.has("--consistency") ? line.text("--consistency") : "l";
  if (consistency != "l" && consistency != "s")
    throw is_not("--consistency", consistency, "l (linearizable) or s (serializable)");
  range.set_serializable(line.is_on("--serializable") || consistency == "s");
  range.set_sort_order(
      RangeRequest::SortOrder(read_choice(line, "--order", {"", "ascend", "descend"}, "ASCEND|DESCEND")));
  range.set_sort_target(RangeRequest::SortTarget(read_choice(
      line, "--sort-by", {"key", "version", "create", "modify", "value"}, "CREATE|KEY|MODIFY|VALUE|VERSION")));
  read_range(line, range);
  range.set_keys_only(line.is_on("--keys-only"));
  range.set_count_only(line.is_on("--count-only"));
  if (range.keys_only() && line.is_on("--value-only"))
    throw WrongLine{"--keys-only and --value-only contradict each other"};
  return range;
}

etcdserverpb::DeleteRangeRequest delete_request_of(const Line& line) {
  etcdserverpb::DeleteRangeRequest deletion;
  read_range(line, deletion);
  deletion.set_prev_kv(line.is_on("--prev-kv"));
  return deletion;
}

etcdserverpb::RequestOp request_of_words(const Words& words) {
  const std::string verb = words.empty() ? "" : words.front();
  if (verb != "put" && verb != "get" && verb != "del") throw WrongLine{"a request is put, get or del"};
  const Command row = verb == "put" ? put_row() : verb == "get" ? get_row() : del_row();
  Line line = parse_arguments(row, std::span(words).subspan(1));
  // On the command line, a RANGE_END argument needs --range, because a stray word could otherwise select many keys. The
  // operations in the input of `txn` do not need that flag.
  line.values["--range"].is_on = true;
  etcdserverpb::RequestOp request;
  if (verb == "put") *request.mutable_request_put() = put_request_of(line);
  if (verb == "get") *request.mutable_request_range() = range_request_of(line);
  if (verb == "del") *request.mutable_request_delete_range() = delete_request_of(line);
  return request;
}

}  // namespace whitewater::cli
