#include "cli/log_arguments.hpp"

#include <CLI/CLI.hpp>

#include "options/command_line.hpp"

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

CliText wrong_log_command(const std::string& problem) { return {true, try_help(problem, "log dump")}; }

// False if the flag was given and is no index.
bool read_log_index(const CLI::Option& flag, std::uint64_t& index) {
  if (flag.empty()) return true;
  index = static_cast<std::uint64_t>(read_int64(flag.results().back()).value_or(0));
  return index > 0;
}

}  // namespace

std::variant<LogDumpCommand, CliText> parse_log_command(const std::vector<std::string>& arguments,
                                                        const std::string& data_dir) {
  LogDumpCommand command{.data_dir = data_dir};
  std::string form = "simple";
  CLI::App app("Prints the Raft log of a stopped member, one entry a line. Changes nothing.", "whitewater log dump");
  app.footer(log_dump_footer);
  app.add_option("--data-dir", command.data_dir, "the member's data directory (default as for serve: " + data_dir + ")")
      ->type_name("DIR");
  const auto* from = app.add_option("--from")->description("the first entry to print")->type_name("INDEX");
  const auto* to = app.add_option("--to")->description("the last entry to print")->type_name("INDEX");
  app.add_option("--output", form, "simple, or json: one object a line")->type_name("FORM");

  const std::string verb = arguments.empty() ? "" : arguments.front();
  if (verb == "--help" || verb == "-h") return CliText{false, app.help()};
  if (verb != "dump") return wrong_log_command("log has one command: dump");
  try {
    options::parse_command_line(app, std::span(arguments).subspan(1));
  } catch (const CLI::CallForHelp&) {
    return CliText{false, app.help()};
  } catch (const CLI::ParseError& problem) {
    return wrong_log_command(problem.what());
  }
  if (command.data_dir.empty()) return wrong_log_command("--data-dir: must not be empty");
  if (!read_log_index(*from, command.from_index)) return wrong_log_command("--from: an index is a number from 1 on");
  if (!read_log_index(*to, command.to_index)) return wrong_log_command("--to: an index is a number from 1 on");
  if (command.from_index > command.to_index) return wrong_log_command("--from is greater than --to");
  if (form != "simple" && form != "json") return wrong_log_command("--output: \"" + form + "\" is not simple|json");
  command.is_json = form == "json";
  return command;
}

}  // namespace whitewater::cli
