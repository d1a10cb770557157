#include "cli/log_dump.hpp"

#include <cerrno>
#include <cstdio>
#include <system_error>

#include "cli/entry_line.hpp"
#include "cli/log_arguments.hpp"
#include "cli/output.hpp"
#include "log/log_reader.hpp"
#include "options/config.hpp"

namespace whitewater::cli {
namespace {

void dump_log(const LogDumpCommand& command) {
  bool has_printed = false;
  const auto extent = log::read_log(command.data_dir, base::Index(command.from_index), [&](const core::Entry& entry) {
    if (entry.index.value > command.to_index) return false;
    has_printed = true;
    if (print(entry_line(entry, command.is_json ? EntryForm::json : EntryForm::simple))) return true;
    const int error = errno;
    if (error == EPIPE) return false;
    throw base::FatalError(base::ExitCode::failure,
                           "cannot write the output: " + std::generic_category().message(error));
  });
  // Entries that were asked for and are not there must not pass unnoticed.
  if (extent.first > extent.last) {
    complain(CliExit::ok, "the log holds no entry");
  } else if (!has_printed || extent.first.value > std::max<std::uint64_t>(command.from_index, 1)) {
    complain(CliExit::ok, "the log holds only the entries " + std::to_string(extent.first.value) + " to " +
                              std::to_string(extent.last.value));
  }
}

}  // namespace

std::optional<int> run_log_command(int argc, char** argv) {
  if (argc < 2 || std::string_view(argv[1]) != "log") return std::nullopt;
  // Of a member's options only the directory counts, so the others need not be complete.
  const std::string data_dir = load_options(options::gather_option_inputs({})).options.data_dir;
  const auto parsed = parse_log_command({argv + 2, argv + argc}, data_dir);
  if (const auto* text = std::get_if<CliText>(&parsed)) {
    (void)std::fputs(text->text.c_str(), text->is_error ? stderr : stdout);
    return text->is_error ? text->exit : 0;
  }
  try {
    dump_log(std::get<LogDumpCommand>(parsed));
    return 0;
  } catch (const base::FatalError& error) {
    complain(CliExit::failure, error.what());
    return static_cast<int>(error.code());
  }
}

}  // namespace whitewater::cli
