// `whitewater log dump` prints the Raft log of a stopped member. It uses no network and writes no file. docs/cli.md
// specifies its behaviour.
#include <cerrno>
#include <limits>
#include <system_error>

#include "cli/entry_line.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "log/log_reader.hpp"

namespace whitewater::cli {
namespace {

constexpr const char* log_dump_footer =
    R"(The log holds requests, not their results: a request in it may have been refused.
Its last entries may not be committed, and old entries are gone once the store has them.
Password hashes and token keys are never printed. Values are printed only as json.

Examples
  whitewater log dump --data-dir /var/lib/whitewater | tail     the last requests
  whitewater log dump | grep delete_range | grep /orders/       who deleted these keys?
  whitewater log dump --from 1200 --to 1200 --output json       one request, with its values in base64

Exit codes
  0 done    1 the output failed    2 wrong usage    3 no data directory, or its member runs
  4 the log is damaged    5 written by a newer version    6 I/O error)";

void dump_log(const std::string& data_dir, std::uint64_t from_index, std::uint64_t to_index, EntryForm form) {
  bool has_printed = false;
  const auto extent = log::read_log(data_dir, base::Index(from_index), [&](const core::Entry& entry) {
    if (entry.index.value > to_index) return false;
    has_printed = true;
    if (print(entry_line(entry, form))) return true;
    const int error = errno;
    if (error == EPIPE) return false;
    throw base::FatalError(base::ExitCode::failure,
                           "cannot write the output: " + std::generic_category().message(error));
  });
  // Tell the user if the log does not contain the requested entries, so that their absence is noticed.
  if (extent.first > extent.last) {
    complain(CliExit::ok, "the log holds no entry");
  } else if (!has_printed || extent.first.value > std::max<std::uint64_t>(from_index, 1)) {
    complain(CliExit::ok, "the log holds only the entries " + std::to_string(extent.first.value) + " to " +
                              std::to_string(extent.last.value));
  }
}

std::uint64_t read_log_index(const Line& line, const std::string& flag, std::uint64_t fallback) {
  if (!line.has(flag)) return fallback;
  const std::int64_t index = read_int64(line.text(flag)).value_or(0);
  if (index == 0) throw WrongLine{flag + ": an index is a number from 1 on"};
  return static_cast<std::uint64_t>(index);
}

int run_log_dump(const Line& line) {
  const std::string data_dir = line.has("--data-dir") ? line.text("--data-dir") : line.process.data_dir();
  if (data_dir.empty()) throw WrongLine{"--data-dir: must not be empty"};
  const std::uint64_t from_index = read_log_index(line, "--from", 0);  // 0 starts at the oldest entry.
  const std::uint64_t to_index = read_log_index(line, "--to", std::numeric_limits<std::uint64_t>::max());
  if (from_index > to_index) throw WrongLine{"--from is greater than --to"};
  const std::string form = line.has("--output") ? line.text("--output") : "simple";
  if (form != "simple" && form != "json") throw is_not("--output", form, "simple|json");
  try {
    dump_log(data_dir, from_index, to_index, form == "json" ? EntryForm::json : EntryForm::simple);
    return 0;
  } catch (const base::FatalError& error) {
    return complain(static_cast<int>(error.code()), error.what());
  }
}

}  // namespace

Commands log_commands() {
  const Flags flags{
      {"--data-dir", "DIR", "the member's data directory (default as for serve: " + std::string(member_data_dir) + ")"},
      {"--from", "INDEX", "the first entry to print"},
      {"--to", "INDEX", "the last entry to print"},
      {"--output", "FORM", "simple, or json: one object a line"}};
  return {{"log dump",
           "Prints the Raft log of a stopped member, one entry a line. Changes nothing.",
           log_dump_footer,
           run_log_dump,
           {},
           flags}};
}

}  // namespace whitewater::cli
