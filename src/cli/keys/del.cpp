// `whitewater del`. On a terminal, it asks for confirmation before it deletes several keys, and it prints the command
// that undoes the deletion.
#include <fmt/format.h>
#include <unistd.h>

#include "base/utf8.hpp"
#include "cli/ask.hpp"
#include "cli/data_flags.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/keys/commands.hpp"
#include "cli/output.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"

namespace whitewater::cli {
namespace {

constexpr std::int64_t previewed_keys = 10;

// Shows what `deletion` would delete, either for --dry-run or to ask for confirmation. Returns an exit code if the
// command should end, or nullopt if the deletion should proceed.
std::optional<int> preview(const Line& line, const client::Target& target,
                           const etcdserverpb::DeleteRangeRequest& deletion) {
  etcdserverpb::RangeRequest request;
  request.set_key(deletion.key());
  request.set_range_end(deletion.range_end());
  request.set_keys_only(true);
  request.set_limit(previewed_keys);
  const bool is_dry = line.is_on("--dry-run");
  client::Outcome outcome = call(target, reading("/etcdserverpb.KV/Range"), request);
  Console console;
  // If the server refuses to list the keys, ask the user to confirm the deletion without showing them. A user may be
  // allowed to delete keys but not to read them.
  if (outcome.fate == client::Fate::refused && !is_dry) {
    console.note("the keys cannot be counted: " + outcome.problem);
    return console.confirms("Delete them?") ? std::nullopt : std::optional<int>(CliExit::not_found);
  }
  const std::string body = body_of(line, std::move(outcome));
  const auto found = response_in<etcdserverpb::RangeResponse>(body, CliExit::failure);
  if (!is_dry && found.count() <= 1) return std::nullopt;
  for (const mvccpb::KeyValue& pair : found.kvs()) console.say("    " + base::key_text(pair.key()) + "\n");
  if (found.more()) console.say("    ...\n");
  const std::string keys = count_of(static_cast<std::uint64_t>(found.count()), "key");
  if (!is_dry && console.confirms("Delete " + keys + "?")) return std::nullopt;
  console.say(is_dry ? "This would delete " + keys + ". Nothing was changed.\n" : "Nothing was changed.\n");
  if (!is_dry) return CliExit::not_found;
  if (!print(line.output == Output::json ? body + "\n" : fmt::format("{}\n", found.count()))) return CliExit::failure;
  return found.count() == 0 ? CliExit::not_found : CliExit::ok;
}

}  // namespace

int delete_keys(const Line& line) {
  const etcdserverpb::DeleteRangeRequest request = delete_request_of(line);
  const client::Target target = connect(line);
  const bool is_interactive = ::isatty(STDIN_FILENO) == 1 && ::isatty(STDOUT_FILENO) == 1;
  if (line.is_on("--dry-run") || (is_interactive && !line.is_on("--yes") && !request.range_end().empty())) {
    if (const auto exit = preview(line, target, request)) return *exit;
  }
  const std::string body = body_of(line, call(target, writing("/etcdserverpb.KV/DeleteRange"), request), unknown_write);
  const auto response = response_in<etcdserverpb::DeleteRangeResponse>(body, CliExit::failure,
                                                                       "the server's answer is no delete response");
  if (!print(format_answer(line.output, response, body))) return CliExit::failure;
  if (response.deleted() == 0) return CliExit::not_found;
  if (::isatty(STDERR_FILENO) != 1) return CliExit::ok;
  // Name the key or prefix in the printed undo command, so that it also works for a user who may not read all keys.
  const bool is_named = request.range_end().empty() || line.is_on("--prefix");
  Console().say(fmt::format("To undo it: whitewater undo{} --revision {}{}\n",
                            is_named ? " " + selection_of_key(line.words[0], line.is_on("--prefix")) : "",
                            response.header().revision(), connection_flags(line)));
  return CliExit::ok;
}

}  // namespace whitewater::cli
