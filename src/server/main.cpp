// The executable: client commands, or one member. Every failure of the environment ends in one line on stderr and the
// exit code of base/error.hpp.
#include <boost/asio/co_spawn.hpp>
#include <cstdio>
#include <exception>

#include "base/assert.hpp"
#include "base/journal.hpp"
#include "base/or_terminate.hpp"
#include "cli/commands.hpp"
#include "cli/create_secret.hpp"
#include "cli/discover.hpp"
#include "net/launcher.hpp"
#include "net/timeout.hpp"
#include "net/worker_thread.hpp"
#include "options/as_etcd.hpp"
#include "options/config.hpp"
#include "options/discovery_setup.hpp"
#include "runtime/version.hpp"
#include "server/allocator.hpp"
#include "server/fail_stop.hpp"
#include "server/log_sink.hpp"
#include "server/parts.hpp"
#include "server/process.hpp"
#include "server/startup.hpp"
#include "server/systemd.hpp"

namespace whitewater::server {
namespace {

net::Awaitable<void> watch_config(options::ConfigWatch* config) {
  constexpr base::Duration hangup_interval = base::milliseconds(200);
  constexpr int hangups_per_look = 5;
  net::WorkerThread worker("options-file");
  for (int turn = 1;; turn = turn % hangups_per_look + 1) {
    co_await net::sleep_aligned(hangup_interval);
    const bool is_asked = take_hangup();
    if (!is_asked && (turn != hangups_per_look || !config->is_reloadable())) continue;
    base::FileText text = co_await worker.run([config] { return config->read(); });
    is_asked ? config->reload(std::move(text)) : config->look(std::move(text));
  }
}

// A removed member that joins as a new one at its next start asks its service manager for that start.
[[noreturn]] void rethrow_for_manager(const std::exception_ptr& failure, const Parts& parts) {
  try {
    std::rethrow_exception(failure);
  } catch (const base::FatalError& error) {
    const options::Options& options = parts.context.options;
    const bool is_removed = parts.disk.identity->bootstrap().state == founding::MemberState::removed;
    const bool rejoins = is_removed && options.rejoin_removed && options.pod_uid.empty();
    if (error.code() != base::ExitCode::superseded || !rejoins || !has_service_manager()) throw;
    throw base::FatalError(static_cast<base::ExitCode>(exit_code_start_again), error.what());
  }
}

int run_server(options::ConfigWatch& config, const net::Reactor& reactor, ProcessLogSink& sink) {
  net::IoContext& context = *reactor.context;
  Parts parts(context.get_executor(), config, {runtime::version_number(), reactor.reason, reactor.next_step}, sink);
  keep_free_memory_for(parts.context.budget.free_memory_time);
  sink.set_member_fields({{"member", parts.context.options.name}});
  parts.context.tasks.spawn(watch_config(&config));
  std::exception_ptr failure;
  boost::asio::co_spawn(context.get_executor(), run(&parts), [&](const std::exception_ptr& error) { failure = error; });
  base::or_terminate([&] { context.run(); });
  if (failure) rethrow_for_manager(failure, parts);
  sink.info("server", "stopped");
  return 0;
}

int run_member(const options::OptionInputs& inputs, const options::LoadedOptions& loaded, char** argv,
               ProcessLogSink& sink) {
  try {
    sink.set_outputs(
        {loaded.options.log_outputs, loaded.options.log_rotation_bytes, loaded.options.log_rotation_files});
    const net::Reactor reactor = choose_reactor(loaded.options.reactor, argv);
    for (const std::string& warning : loaded.warnings) sink.warn("options", warning);
    (void)raise_open_files();
    while (true) {
      options::ConfigWatch config(inputs, loaded, sink);
      config.on_change([&](const options::Options& options) { sink.set_level(options.log_level); });
      ServiceReports::report_opening(notify_systemd, watchdog_limit());
      try {
        return run_server(config, reactor, sink);
      } catch (const IdAssigned& assigned) {
        end_on_signals();
        take_assigned_id(loaded.options, assigned.id, sink);
      } catch (const DiskChanged&) {
        end_on_signals();
      }
      reactor.context->restart();
    }
  } catch (const base::FatalError& error) {
    return report_end(error, sink);
  } catch (const std::exception& error) {
    sink.add_stderr();
    sink.error("server", std::string("unexpected failure: ") + error.what());
    return static_cast<int>(base::ExitCode::failure);
  }
}

int serve(int argc, char** argv) {
  hold_hangups();
  end_on_signals();
  const options::OptionInputs inputs = options::gather_option_inputs({argv + std::min(argc, 2), argv + argc});
  const options::LoadedOptions loaded = load_options(inputs);
  const bool is_etcd = options::is_started_as_etcd(inputs);
  if (!loaded.errors.empty()) {
    std::string lines;
    for (const std::string& error : loaded.errors) {
      lines += (is_etcd ? "etcd: " + options::in_etcd_terms(error) : "whitewater: " + error) + "\n";
    }
    lines += is_etcd ? "etcd: see `etcd --help`\n" : "whitewater: see `whitewater serve --help`\n";
    base::print_to_stderr(base::LogLevel::error, lines);
    return static_cast<int>(base::ExitCode::usage);
  }
  const bool is_json = loaded.options.log_format == options::LogFormatChoice::json;
  ProcessLogSink sink(is_json ? LogLineFormat::json : LogLineFormat::text, loaded.options.log_level,
                      base::with_priority);
  if (is_etcd) sink.set_wording(options::in_etcd_terms);
  const FailStop fail_stop(sink);
  const int code = run_member(inputs, loaded, argv, sink);
  notify_systemd("STATUS=");  // the manager would go on showing the last one
  return end_with_last_lines(code, sink);
}

}  // namespace
}  // namespace whitewater::server

int main(int argc, char** argv) {
  using namespace whitewater;
  base::print_assertions_by([](const char* line) { base::print_to_stderr(base::LogLevel::error, line); });
  cli::Process process = cli::this_process();
  process.serve = [&] { return server::serve(argc, argv); };
  process.discover = [&](const cli::DiscoverCommand& command) { return cli::discover(command, argv); };
  process.create_secret = [&](const cli::SecretOrder& order) { return cli::create_secret(order, argv); };
  process.describe_place = options::describe_place;
  return cli::run_command_line({argv + std::min(argc, 1), argv + argc}, process);
}
