#include "load/cli.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <fstream>
#include <ostream>
#include <stdexcept>

#include "load/addresses.hpp"
#include "load/check.hpp"
#include "load/load.hpp"
#include "load/load_commands.hpp"
#include "load/range_client.hpp"
#include "load/record.hpp"
#include "load/report.hpp"

namespace whitewater::bench {
namespace {

constexpr base::Duration read_patience = base::seconds(30);
constexpr std::uint64_t progress_every = 100'000;  // keys

constexpr const char* about =
    "Puts a load on Whitewater or etcd over HTTP/JSON or gRPC, measures it, and checks that nothing is lost.";
constexpr const char* examples = R"(Examples:
  whitewater-load put --endpoints 10.0.0.1:8090 --connections 64 --seconds 30
      as fast as 64 connections can (closed loop): for the highest throughput
  whitewater-load put --endpoints whitewater-headless:8090 --rate 2000 --seconds 60 --json -
      2,000 puts/s whatever the servers do (open loop): for latency
  whitewater-load range --endpoints 10.0.0.1:8090 --connections 64 --protocol grpc
      linearizable reads over gRPC, of the keys that `put` writes
  whitewater-load fill --endpoints 10.0.0.1:8090 --keys 30000 --key-digits 6 --value-bytes 2048
  whitewater-load list --endpoints 10.0.0.1:8090 --keys 30000 --key-digits 6 --page 500 --connections 2
      pages of what the first has written
  whitewater-load update --endpoints 10.0.0.1:8090 --connections 4 --streams 64 --watchers 3 --compact-every 60
      the writes of Kubernetes' API servers, with their watches and compactions
  whitewater-load put --endpoints whitewater-headless:8090 --rate 500 --seconds 300 --record acks
  whitewater-load check --endpoints whitewater-headless:8090 --record acks
      break what you like during the first; the second finds every acknowledged write that is lost
"whitewater-load COMMAND --help" explains the options.)";
constexpr const char* check_footer =
    R"(Reads back all that `put --record FILE` was told to be written, by linearizable reads, at any time after it.
Prints {"acknowledged":N,"found":N,"lost":[the first 20 keys],"lost_count":N,"other_revision_count":N}. The last counts
writes that are there, but not at the revision that was acknowledged: they were applied twice.
Exit code: 0 none lost, 1 some lost, 2 usage, 3 could not read (or the record holds nothing to check).)";

struct CheckLine {
  std::vector<std::string> endpoints;
  std::string record;
  std::uint64_t timeout_ms = 5000;
  std::string json;
  bool is_quiet = false;
};

CLI::App* add_check(CLI::App& app, CheckLine& line) {
  CLI::App* check = app.add_subcommand("check", "Looks for every acknowledged write of a record.");
  add_endpoints(*check, line.endpoints);
  check->add_option("--record", line.record, "what `put --record` wrote")->required()->type_name("FILE");
  check->add_option("--timeout-ms", line.timeout_ms, "longest wait for one answer")
      ->check(CLI::Range(1, 600'000))
      ->capture_default_str()
      ->type_name("MS");
  check->add_option("--json", line.json, "write the result to FILE too; - changes nothing")->type_name("FILE");
  check->add_flag("--quiet", line.is_quiet, "no progress on standard error");
  check->footer(check_footer);
  return check;
}

void write_file(const std::string& path, const std::string& text) {
  std::ofstream file(path, std::ios::binary);
  file << text << std::flush;
  if (!file) throw std::runtime_error("--json " + path + ": cannot write");
}

// Empty when the load has done its work.
std::string failure_of(const LoadResult& result) {
  const auto with_error = [](const std::string& what, const std::string& error) {
    return what + ". First error: " + (error.empty() ? "none" : error);
  };
  if (result.completed == 0) return with_error("nothing was acknowledged", result.first_error);
  if (result.is_unfinished) return with_error("not all was written", result.first_error);
  const auto& watch = result.watch;
  if (watch && watch->missing > 0) return with_error("events are missing", watch->first_error);
  // A write whose outcome is unknown may have an event that no acknowledgement accounts for.
  if (watch && watch->wrong_watchers > 0 && result.unknown == 0) {
    return with_error("watchers got events that were not written, or not in order", watch->first_error);
  }
  return {};
}

int load(LoadLine line, std::ostream& out, std::ostream& err, const std::atomic<bool>& is_stopped) {
  LoadOptions& options = line.options;
  options.timeout = base::milliseconds(line.timeout_ms);
  options.is_stopped = &is_stopped;
  if (!line.is_quiet)
    options.on_second = [&](const Progress& progress) { err << to_line(options, progress) << std::flush; };
  const LoadResult result = run_load(options);
  if (line.json != "-") out << to_text(options, result) << std::flush;
  const std::string json = line.json.empty() ? "" : to_json(options, result);
  if (line.json == "-") {
    out << json << std::flush;
  } else if (!line.json.empty()) {
    write_file(line.json, json);
  }
  const std::string failure = failure_of(result);
  if (failure.empty()) return 0;
  err << "whitewater-load: " << failure << "\n";
  return exit_failure;
}

int check(const CheckLine& line, std::ostream& out, std::ostream& err, const std::atomic<bool>& is_stopped) {
  const auto endpoints = parse_endpoints(line.endpoints);
  const Record record = read_record(line.record);
  if (record.acknowledged == 0)
    throw CannotRead("--record " + line.record + ": no acknowledged write in it, nothing to check");
  if (!record.is_finished) err << "whitewater-load: the load was cut short; what it recorded is checked\n";
  RangeClient client(endpoints, base::milliseconds(line.timeout_ms), read_patience);
  std::uint64_t next_line = progress_every;
  const CheckResult result = check_record(
      record, [&](const auto& from, const auto& to, std::size_t limit) { return client.read(from, to, limit); },
      [&](std::uint64_t checked) {
        if (is_stopped) throw CannotRead("stopped before all was checked");
        if (line.is_quiet || checked < next_line) return;
        next_line = checked + progress_every;
        err << "checked " << checked << " of " << record.acknowledged << " writes\n" << std::flush;
      });
  const std::string json = to_json(result);
  out << json << std::flush;
  if (!line.json.empty() && line.json != "-") write_file(line.json, json);
  if (result.other_revision_count > 0) {
    err << "whitewater-load: " << result.other_revision_count
        << " writes are at another revision than was acknowledged\n";
  }
  return result.lost_count == 0 ? 0 : exit_failure;
}

}  // namespace

int run_cli(std::vector<std::string> arguments, std::ostream& out, std::ostream& err,
            const std::atomic<bool>& is_stopped) {
  CLI::App app(about, "whitewater-load");
  app.require_subcommand(0, 1);
  app.footer(examples);
  LoadCommands load_commands(app);
  CheckLine check_line;
  const CLI::App* check_command = add_check(app, check_line);
  try {
    std::reverse(arguments.begin(), arguments.end());  // CLI11 takes them from the back
    app.parse(std::move(arguments));
    if (app.get_subcommands().empty()) throw std::runtime_error("which command? See whitewater-load --help");
  } catch (const CLI::ParseError& error) {
    return app.exit(error, out, err) == 0 ? 0 : exit_usage;
  } catch (const std::exception& error) {
    err << "whitewater-load: " << error.what() << "\n";
    return exit_usage;
  }
  const bool is_check = check_command->parsed();
  int failure = exit_usage;
  try {
    LoadLine load_line = is_check ? LoadLine() : load_commands.parsed_line();
    [[maybe_unused]] const auto parsed = parse_endpoints(is_check ? check_line.endpoints : load_line.options.endpoints);
    failure = is_check ? exit_cannot_read : exit_failure;
    return is_check ? check(check_line, out, err, is_stopped) : load(std::move(load_line), out, err, is_stopped);
  } catch (const std::exception& error) {
    err << "whitewater-load: " << error.what() << "\n";
    return failure;
  }
}

}  // namespace whitewater::bench
