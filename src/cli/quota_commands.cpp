// `whitewater quota` manages limits on the number and size of the keys under a prefix. It blocks the calling thread.
#include <algorithm>

#include "base/utf8.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "cli/quota_table.hpp"
#include "options/value.hpp"
#include "status/quotas.hpp"

namespace whitewater::cli {
namespace {

struct QuotaAnswer {
  std::string json;
  std::vector<kv::QuotaUse> quotas;
};

// Applies `change`, if there is one, and returns the list of all quotas.
QuotaAnswer ask_for_quotas(const Line& line, const std::optional<kv::ChangeQuota>& change) {
  const client::Target target = connect(line);
  const client::Request request{.path = std::string(status::quotas_path),
                                .body = change ? status::encode_quota_change(*change) : "",
                                .is_write = change.has_value()};
  std::string body = body_of(line, with_hint_for_earlier(client::call(target, request, target.deadline()), "quota"),
                             "It may or may not have been done; `whitewater quota list` shows it.");
  auto list = status::from_json<std::vector<kv::QuotaUse>>(body);
  if (!list) throw Failure{CliExit::failure, "the server's answer is no list of quotas"};
  return {std::move(body), std::move(*list)};
}

std::string quota_prefix(const Line& line) {
  const std::string& prefix = line.words.at(0);
  if (prefix.empty())
    throw WrongLine{"PREFIX is empty; the limit for the whole store is the members' --quota-backend-bytes"};
  if (prefix.size() > kv::Quota::prefix_bytes_max) {
    throw WrongLine{"PREFIX has more than " + std::to_string(kv::Quota::prefix_bytes_max) + " bytes"};
  }
  return prefix;
}

std::uint64_t quota_limit(const Line& line, std::string_view flag,
                          std::optional<std::uint64_t> (*parse)(std::string_view), std::string_view kind) {
  if (!line.has(flag)) return kv::Quota::no_limit;
  const auto limit = parse(line.text(flag));
  if (!limit || *limit > INT64_MAX) throw is_not(flag, line.text(flag), kind);
  return *limit;
}

int run_quota_set(const Line& line) {
  if (!line.has("--keys") && !line.has("--bytes")) throw WrongLine{"a quota needs --keys N, --bytes SIZE, or both"};
  const kv::Quota quota{
      quota_prefix(line), quota_limit(line, "--keys", options::parse_amount, "a number of keys, such as 500 or 10k"),
      quota_limit(line, "--bytes", options::parse_bytes, "a size, such as 500MiB"), line.is_on("--warn-only")};
  QuotaAnswer answer = ask_for_quotas(line, kv::ChangeQuota{quota});
  if (line.output == Output::json) return finish(line, answer.json);
  std::erase_if(answer.quotas, [&](const kv::QuotaUse& use) { return use.quota.prefix != quota.prefix; });
  if (!answer.quotas.empty() && answer.quotas.front().used.keys == 0) {
    complain(CliExit::ok, "no key begins with this prefix yet; `whitewater top` shows the prefixes that are in use");
  }
  return finish(line, format_quotas(line.output, answer.quotas));
}

int run_quota_list(const Line& line) {
  const QuotaAnswer answer = ask_for_quotas(line, std::nullopt);
  if (line.output == Output::json) return finish(line, answer.json);
  if (answer.quotas.empty())
    return complain(CliExit::ok, "no prefix has a quota; `whitewater quota set --help` tells how to set one");
  return finish(line, format_quotas(line.output, answer.quotas));
}

int run_quota_remove(const Line& line) {
  const std::string prefix = quota_prefix(line);
  const QuotaAnswer answer = ask_for_quotas(line, kv::ChangeQuota{{prefix}, true});
  return finish(line,
                line.output == Output::json ? answer.json : "the quota of " + base::key_text(prefix) + " is removed\n");
}

}  // namespace

Commands quota_commands() {
  const Flags limits{
      {.name = "--keys", .value = "N", .help = "keys that may begin with the prefix, such as 10k"},
      {.name = "--bytes", .value = "SIZE", .help = "what these keys and their values may take, such as 500MiB"},
      {.name = "--warn-only", .help = "refuse nothing; the log, doctor and the metrics still tell"}};
  return {{"quota", "Limits what the keys of a prefix may take. Where auth is enabled it needs root."},
          client_command(
              {.name = "quota set",
               .summary = "Sets the limits of a prefix, in the place of those that it had.",
               .examples =
                   "Beyond a limit, writes that add are refused. Deletes and writes that do not add pass, and nothing\n"
                   "is deleted. The history does not count. After the first quota, no member can go back to a version\n"
                   "before 1.3.0.\nExamples:\n  whitewater quota set /registry/events/ --keys 200000 --bytes 500MiB\n"
                   "  whitewater quota set /jobs/ --keys 10000 --warn-only",
               .run = run_quota_set,
               .arguments = {{"PREFIX", "", true}},
               .flags = limits,
               .shows_table = true}),
          client_command({.name = "quota list",
                          .summary = "The quotas, and how far each is used.",
                          .run = run_quota_list,
                          .shows_table = true}),
          client_command({.name = "quota remove",
                          .summary = "Removes the quota of a prefix. Its keys stay.",
                          .examples = "Example:\n  whitewater quota remove /jobs/",
                          .run = run_quota_remove,
                          .arguments = {{"PREFIX", "", true}}})};
}

}  // namespace whitewater::cli
