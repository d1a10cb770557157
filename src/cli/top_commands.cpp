// `whitewater top`: asks one endpoint who uses the cluster, once or again and again. Blocking; the calling thread.
#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include <algorithm>
#include <ctime>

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
constexpr std::size_t screen_rows_default = 24;
// Four tables share the screen, beside their heads and the quotas.
constexpr std::size_t top_tables = 4;
constexpr std::size_t top_head_rows = 14;

std::size_t screen_rows() {
  winsize size{};
  return ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_row > 0 ? size.ws_row : screen_rows_default;
}

std::uint64_t top_rows(const Line& line, bool is_live) {
  constexpr std::uint64_t rows_max = status::TopPage::rows_max;
  if (line.has("--rows")) {
    const auto rows = options::parse_count(line.text("--rows"));
    if (!rows || *rows == 0 || *rows > rows_max)
      throw is_not("--rows", line.text("--rows"), fmt::format("a number from 1 to {}", rows_max));
    return *rows;
  }
  if (!is_live) return status::TopPage().rows;
  return std::clamp<std::uint64_t>((std::max(screen_rows(), top_head_rows) - top_head_rows) / top_tables, 2, rows_max);
}

client::Outcome ask_for_top(const Line& line, const client::Target& target, std::uint64_t rows) {
  std::string path = fmt::format("{}?rows={}&prefix=", status::TopPage::path, rows);
  for (const char byte : line.words.empty() ? std::string() : line.words.front()) {
    path += fmt::format("%{:02X}", static_cast<unsigned char>(byte));
  }
  return with_hint_for_earlier(client::call(target, {.path = path, .path_beside = path}, target.deadline()), "top");
}

status::Top top_in(const std::string& body) {
  auto top = status::parse_top(body);
  if (!top) throw Failure{CliExit::failure, "the server's answer is not that of `top`"};
  return std::move(*top);
}

// From the upper left corner. Long lines are cut at the edge, and what does not fit below is left out.
bool paint(std::string_view text) {
  std::string screen = "\x1b[?7l\x1b[H";
  for (std::size_t left = screen_rows(); left > 1 && !text.empty(); --left) {
    const std::string_view row = text.substr(0, text.find('\n'));
    screen.append("\x1b[K").append(row).append("\n");
    text.remove_prefix(std::min(text.size(), row.size() + 1));
  }
  return print(screen + "\x1b[J\x1b[?7h");
}

// A member that stops answering does not end it: that is when an operator watches. The last screen stays on the terminal.
int watch_top(const Line& line, const client::Target& target, std::string body) {
  const SignalStop signals(work_stop(), SignalStop::Second::ends_process);
  std::time_t answered_at = std::time(nullptr);
  std::string problem;
  if (!print(std::string(screen_rows(), '\n')))
    return CliExit::failure;  // what the terminal shows scrolls up, and is not lost
  while (true) {
    const status::Top top = top_in(body);
    const std::string head = problem.empty()
                                 ? fmt::format("whitewater top at {}; Ctrl-C ends it\n", time_text(answered_at))
                                 : fmt::format("OUT OF DATE since {}: {}\n", time_text(answered_at), problem);
    if (!paint(head + format_top(top, top_rows(line, true)))) return CliExit::failure;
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
  const bool is_live = line.output != Output::json && !line.is_on("--once") && ::isatty(STDOUT_FILENO) == 1;
  const std::uint64_t rows = top_rows(line, is_live);
  const client::Target target = connect(line);
  std::string body = body_of(line, ask_for_top(line, target, rows));
  if (is_live) return watch_top(line, target, std::move(body));
  const status::Top top = top_in(body);
  return finish(line, line.output == Output::json ? body : format_top(top, rows));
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
       .arguments = {{"[PREFIX]", "look only at the keys that begin with it"}},
       .flags =
           {{.name = "--rows", .value = "N", .help = "rows of each table; by default 10, or what fits the terminal"},
            {.name = "--once", .help = "print one report, also in a terminal"}},
       .shows_table = true})};
}

}  // namespace whitewater::cli
