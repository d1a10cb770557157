// The commands `put`, `get`, `txn` and `compact`. The flags of `put` and `get` are in data_flags.cpp, because `txn`
// uses them too.
#include <unistd.h>

#include "base/utf8.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/data_flags.hpp"
#include "cli/etcdctl_print.hpp"
#include "cli/families.hpp"
#include "cli/input.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/txn_text.hpp"

namespace whitewater::cli {
namespace {

int run_put(const Line& line) {
  etcdserverpb::PutRequest put = put_request_of(line);
  const client::Target target = connect(line);
  if (put.value() == "-") {
    auto value = read_standard_input();
    if (!value) return complain(CliExit::usage, "standard input cannot be read, or holds more than 16MiB");
    put.set_value(std::move(*value));
  }
  const std::string body = body_of(line, call(target, writing("/etcdserverpb.KV/Put"), put), unknown_write);
  // The write has succeeded at this point, so a response that cannot be parsed is not treated as an error.
  const auto response = client::message_in<etcdserverpb::PutResponse>(body).value_or(etcdserverpb::PutResponse());
  return finish(line, format_answer(line.output, response, body));
}

// Formats a range response as raw keys and values, or as a table. Control characters are escaped if stdout is a
// terminal.
std::string format_range(const Line& line, const etcdserverpb::RangeResponse& range) {
  if (line.is_on("--count-only")) return std::to_string(range.count()) + "\n";
  if (line.output == Output::table) {
    std::vector<Words> rows;
    for (const auto& kv : range.kvs()) {
      rows.push_back({base::key_text(kv.key()), kv.value(), std::to_string(kv.version()),
                      std::to_string(kv.create_revision()), std::to_string(kv.mod_revision())});
    }
    return format_table({"KEY", "VALUE", "VERSION", "CREATED", "MODIFIED"}, rows);
  }
  std::string out;
  for (const auto& kv : range.kvs()) {
    if (!line.is_on("--value-only")) out.append(kv.key()).append("\n");
    if (!line.is_on("--keys-only")) out.append(kv.value()).append("\n");
  }
  return ::isatty(STDOUT_FILENO) == 1 ? escape_controls(out, "\n\t") : out;
}

int run_get(const Line& line) {
  const etcdserverpb::RangeRequest request = range_request_of(line);
  const bool is_range = !request.range_end().empty() || line.words.size() > 1;
  if (line.has("--expect") && (is_range || request.keys_only() || request.count_only())) {
    throw WrongLine{"--expect: is for the value of one key; leave --prefix, --keys-only and --count-only out"};
  }
  const std::string body = body_of(line, call(connect(line), reading("/etcdserverpb.KV/Range"), request));
  const auto range =
      response_in<etcdserverpb::RangeResponse>(body, CliExit::failure, "the server's answer is not a range response");
  const bool is_plain = line.output == Output::simple || line.output == Output::table;
  if (!print(is_plain ? format_range(line, range) : format_answer(line.output, range, body))) return CliExit::failure;
  if (range.kvs().empty() && !request.count_only()) return CliExit::not_found;
  if (line.has("--expect") && range.kvs(0).value() != line.text("--expect")) {
    return complain(CliExit::not_found, "the key holds another value than --expect");
  }
  return CliExit::ok;
}

int run_txn(const Line& line) {
  const client::Target target = connect(line);
  TxnText text;
  auto prompted = TxnText::Part::complete;
  std::size_t size = 0;
  while (text.part() != TxnText::Part::complete) {
    if (line.is_on("--interactive") && prompted != text.part()) {
      prompted = text.part();
      const char* prompt = prompted == TxnText::Part::conditions ? "compares:\n"
                           : prompted == TxnText::Part::success  ? "success requests (get, put, del):\n"
                                                                 : "failure requests (get, put, del):\n";
      if (!print(prompt)) return EtcdctlExit::error;
    }
    const auto input = next_input_line();
    if (!input) {
      return complain(EtcdctlExit::input,
                      "standard input ends too early: each of the three parts needs an empty line at its end");
    }
    size += input->size();
    if (size > input_bytes_max) return complain(EtcdctlExit::input, "standard input holds more than 16MiB");
    if (const auto problem = text.on_line(*input)) return complain(EtcdctlExit::input, *problem);
  }
  const std::string body = body_of(line, call(target, text.request(), target.deadline()),
                                   "The transaction may or may not have been applied; read its keys to find out.");
  return finish(line, format_answer(line.output, response_in<etcdserverpb::TxnResponse>(body), body));
}

// Returns the store's current revision. It uses the Status method, which a member answers even when clients have used
// up all of its connections.
std::int64_t current_revision(const Line& line, const client::Target& target) {
  const std::string body =
      body_of(line, call(target, reading("/etcdserverpb.Maintenance/Status"), etcdserverpb::StatusRequest()));
  return response_in<etcdserverpb::StatusResponse>(body).header().revision();
}

int run_compact(const Line& line) {
  const bool is_current = line.words[0] == "current";
  etcdserverpb::CompactionRequest request;
  if (!is_current) request.set_revision(read_signed("REVISION", line.words[0], "a number"));
  const client::Target target = connect(line);
  if (is_current) request.set_revision(current_revision(line, target));
  request.set_physical(line.is_on("--physical"));
  const std::string body = body_of(line, call(target, writing("/etcdserverpb.KV/Compact"), request), safe_to_repeat);
  (void)response_in<etcdserverpb::CompactionResponse>(body);
  return finish(
      line, (line.output == Output::json ? body : "compacted revision " + std::to_string(request.revision())) + "\n");
}

Command data_command(Command row, int (*run)(const Line&), const char* summary, const char* examples,
                     const Flags& more = {}) {
  return client_command(
      {row.name, summary, examples, run, row.arguments, std::move(row.flags) + Flags{write_out_flag()} + more});
}

Command compact_command(const std::string& name) {
  return etcdctl_command(
      {name,
       "Removes the history before a revision.",
       "Values that are current stay. Watches and reads of earlier revisions are refused afterwards.\n"
       "Examples:\n  whitewater " +
           name + " 1000\n  whitewater " + name + " current       (the whole history)",
       run_compact,
       {{"REVISION"}},
       {{"--physical", "", "wait until the history is gone from the disk"}}});
}

}  // namespace

Commands kv_commands() {
  return {
      data_command(put_row(), run_put, "Writes a value under a key. VALUE \"-\" reads it from standard input.",
                   "Examples:\n  whitewater put greeting hello\n  whitewater put config - <config.json\n"
                   "  whitewater put delta -- -5        (a value that starts with a dash)\n"
                   "Exit code 5 means: sent, no clear answer; read the key to see whether it was applied."),
      data_command(get_row(), run_get,
                   "Reads a key, or all keys that start with a prefix: a line with the key, a line with the value.",
                   "Examples:\n  whitewater get greeting\n  whitewater get --prefix /users/ --limit 10\n"
                   "  whitewater get --prefix '' --count-only       (how many keys there are)\n"
                   "  whitewater get greeting --rev 7 --output json\n"
                   "  whitewater get greeting --expect hello        (for scripts)\n"
                   "Exit code 1: no such key, or another value than --expect.",
                   {{"--expect", "VALUE", "exit code 1 unless the key holds exactly this value"}}),
      etcdctl_command(
          {"txn",
           "Carries out requests from standard input together, or others if a condition fails.",
           "Standard input has three parts, each with an empty line at its end: conditions, requests if all of them hold,\n"
           "requests otherwise. Conditions compare value, version, create, mod or lease with =, !=, < or >.\n"
           "Example:\n  whitewater txn <<END\n  value(\"door\") = \"closed\"\n\n  put door open\n  get --prefix room/\n\n"
           "  get door\n\n  END",
           run_txn,
           {},
           {{"--interactive", "", "say what the next lines are for", "-i"}}}),
      compact_command("compact"), compact_command("compaction")};
}

}  // namespace whitewater::cli
