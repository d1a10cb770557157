// `whitewater top` fetches usage statistics by prefix and by client from a member, once or periodically. It blocks the
// calling thread.
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>
#include <ranges>

#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/families.hpp"
#include "cli/long_work.hpp"
#include "cli/output.hpp"
#include "cli/print.hpp"
#include "cli/top_report.hpp"
#include "options/value.hpp"
#include "status/router.hpp"

namespace whitewater::cli {
namespace {

constexpr std::chrono::milliseconds top_interval(2000);

struct Screen {
  std::size_t lines = 24;
  std::size_t columns = 80;
};

Screen screen_size() {
  winsize size{};
  const bool is_known = ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 && size.ws_col > 0;
  return is_known ? Screen{size.ws_row, size.ws_col} : Screen();
}

std::uint64_t top_rows(const Line& line, bool is_live) {
  constexpr std::uint64_t rows_max = status::TopPage::rows_max;
  if (line.has("--rows")) {
    const auto rows = options::parse_count(line.text("--rows"));
    if (!rows || *rows == 0 || *rows > rows_max)
      throw is_not("--rows", line.text("--rows"), fmt::format("a number from 1 to {}", rows_max));
    return *rows;
  }
  return std::clamp<std::uint64_t>(is_live ? screen_size().lines / 2 : 0, status::TopPage().rows, rows_max);
}

status::Top top_in(const std::string& body) {
  auto top = status::parse_top(body);
  if (!top) throw Failure{CliExit::failure, "the server's answer is not that of `top`"};
  return std::move(*top);
}

// Fetches the `top` report. A member that is damaged or has not caught up omits the prefix statistics, so its response
// is used only if no later endpoint provides them.
client::Outcome ask_for_top(const Line& line, const client::Target& target, std::uint64_t rows) {
  const std::string path = top_target(line.words.empty() ? std::string() : line.words.front(), rows);
  const client::Request request{.path = path, .path_beside = path};
  const auto deadline = target.deadline();
  const auto has_prefixes = [](const client::Outcome& outcome) {
    return outcome.is_done() && top_in(outcome.body).keys;
  };
  client::Outcome first = client::call(target, request, deadline);
  if (!first.is_done() || has_prefixes(first)) return with_hint_for_earlier(std::move(first), "top");
  for (const client::Endpoint& endpoint : target.endpoints | std::views::drop(1)) {
    if (client::Outcome next = client::call({{endpoint}}, request, deadline); has_prefixes(next)) return next;
  }
  return first;
}

// Draws `text` from the terminal's upper left corner. Long lines are truncated, and lines below the screen are omitted.
bool paint(std::string_view text, Screen size) {
  std::string screen = "\x1b[?7l\x1b[H";
  for (std::size_t left = size.lines; left > 1 && !text.empty(); --left) {
    const std::string_view row = text.substr(0, text.find('\n'));
    screen.append("\x1b[K").append(cut_to_width(row, size.columns)).append("\n");
    text.remove_prefix(std::min(text.size(), row.size() + 1));
  }
  return print(screen + "\x1b[J\x1b[?7h");
}

// Refreshes the `top` screen until Ctrl-C, and leaves the last screen on the terminal. It first prints a screenful of
// newlines, so that the terminal's earlier content scrolls away instead of being overwritten. It keeps running if the
// member stops answering, because that is when an operator needs it most.
int watch_top(const Line& line, const client::Target& target, std::string body) {
  const SignalStop signals(work_stop(), SignalStop::Second::ends_process);
  std::time_t answered_at = std::time(nullptr);
  std::string problem;
  if (!print(std::string(screen_size().lines, '\n'))) return CliExit::failure;
  while (true) {
    const status::Top top = top_in(body);
    const std::string head = problem.empty()
                                 ? fmt::format("whitewater top at {}; Ctrl-C ends it\n", time_text(answered_at))
                                 : fmt::format("OUT OF DATE since {}: {}\n", time_text(answered_at), problem);
    const Screen screen = screen_size();
    const Width width{screen.columns, true};
    const std::string tables = line.has("--rows")
                                   ? format_top(top, top_rows(line, true), width)
                                   : format_top_screen(top, std::max<std::size_t>(screen.lines, 2) - 2, width);
    if (!paint(head + tables, screen)) return CliExit::failure;
    pause_for(top_interval);
    if (is_stopped()) return CliExit::ok;
    client::Outcome outcome = ask_for_top(line, target, top_rows(line, true));
    problem = outcome.problem;
    if (!outcome.is_done()) continue;
    body = std::move(outcome.body);
    answered_at = std::time(nullptr);
  }
}

int run_top(const Line& line) {
  const bool is_terminal = ::isatty(STDOUT_FILENO) == 1;
  const bool is_live = line.output != Output::json && !line.is_on("--once") && is_terminal;
  const std::uint64_t rows = top_rows(line, is_live);
  const client::Target target = connect(line);
  std::string body = body_of(line, ask_for_top(line, target, rows));
  if (is_live) return watch_top(line, target, std::move(body));
  const status::Top top = top_in(body);
  return finish(line, line.output == Output::json
                          ? body
                          : format_top(top, rows, is_terminal ? Width{screen_size().columns} : Width()));
}

}  // namespace

Commands top_commands() {
  return {client_command(
      {.name = "top",
       .summary = "Who uses the cluster: the largest, fastest-growing and busiest prefixes, and the busiest clients.",
       .examples =
           "In a terminal it goes on until Ctrl-C. Rates are those of the last 15 s. It reads no values. Where auth is\n"
           "enabled any user sees the clients, and root the prefixes too.\n"
           "Examples:\n  whitewater top\n  whitewater top /registry/pods/ --once --rows 30\n"
           "  kubectl exec -it whitewater-0 -- whitewater top\n"
           "  whitewater top --output json | jq -r '.prefixes.growing[0].prefix'",
       .run = run_top,
       .arguments = {{"[PREFIX]", "look only at the keys that begin with it", true}},
       .flags =
           {{.name = "--rows", .value = "N", .help = "rows of each table; by default 10, or what fits the terminal"},
            {.name = "--once", .help = "print one report, also in a terminal; it shortens no prefix"}},
       .shows_table = true})};
}

}  // namespace whitewater::cli
