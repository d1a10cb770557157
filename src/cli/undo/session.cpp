#include "cli/undo/session.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <ctime>

#include "backup/catalog.hpp"
#include "cli/ask.hpp"
#include "cli/client_flags.hpp"
#include "cli/input.hpp"
#include "cli/output.hpp"
#include "cli/quoted_text.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/undo/wording.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

undo::Pattern read_pattern(const Line& line, const std::string& name, const std::string& text) {
  // Reject an empty selection without --prefix, so that an unset shell variable does not select all keys.
  if (text.empty() && !line.is_on("--prefix")) throw WrongLine{name + " is empty; --prefix '' means all keys"};
  if (text.find("**") != std::string::npos)
    throw WrongLine{name + ": there is no **. A * stands for one level, and a / at the end for all below"};
  Words pieces;
  for (std::size_t begin = 0; begin <= text.size();) {
    const std::size_t end = std::min(text.find('*', begin), text.size());
    const std::string piece = text.substr(begin, end - begin);
    const auto bytes = line.is_on("--escaped") ? unescape(piece) : piece;
    if (!bytes) throw is_not(name, text, "a key with escapes such as \\x00; a backslash is \\x5c");
    pieces.push_back(*bytes);
    begin = end + 1;
  }
  return {pieces, line.is_on("--prefix") || text.ends_with('/'), (name == "--exclude" ? name + " " : "") + quote(text)};
}

undo::Pattern read_namespace(const Line& line) {
  const std::string& name = line.text("--namespace");
  if (name.empty() || name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") != std::string::npos)
    throw is_not("--namespace", name, "the name of a namespace of Kubernetes");
  const std::string& root = line.text("--etcd-prefix");
  return undo::Pattern::of_namespace(root.ends_with('/') ? root : root + "/", name);
}

// Returns each of `flags` that was given in `line`, as " --flag value" with the value quoted for a shell.
std::string repeat_flags(const Line& line, std::initializer_list<const char*> flags) {
  std::string text;
  for (const char* flag : flags) {
    if (line.has(flag)) text += fmt::format(" {} {}", flag, shell_word(line.text(flag)));
  }
  return text;
}

std::chrono::seconds local_offset(backup::Time time) {
  const std::time_t seconds = std::chrono::floor<std::chrono::seconds>(time.time_since_epoch()).count();
  std::tm parts{};
  ::localtime_r(&seconds, &parts);
  return std::chrono::seconds(parts.tm_gmtoff);
}

undo::BackupChoice read_backup_choice(const Line& line) {
  if (line.has("--from") && line.text("--from").empty()) throw WrongLine{"--from: must not be empty"};
  undo::BackupChoice choice{line.text("--from"), std::nullopt, line.text("--cluster") == "any"};
  if (line.has("--cluster") && !choice.is_of_any_cluster) choice.cluster = read_cluster_id(line);
  return choice;
}

}  // namespace

Command selecting_command(Command command) {
  const Flags shared{
      {"--namespace", "NAME", "this namespace of Kubernetes with its objects, but no pods, events and leases"},
      {.name = "--etcd-prefix",
       .value = "PREFIX",
       .help = "kube-apiserver's, for --namespace",
       .fallback = "/registry"},
      {.name = "--exclude", .value = "SELECTION", .help = "leave these keys out; may be repeated", .is_repeated = true},
      {"--prefix", "", "each selection and exclusion is a prefix, also without a / at its end"},
      {"--escaped", "", R"(in selections \xNN is a byte: \x2a a plain *, \x2f a / that ends a key)"}};
  command.examples.insert(0,
                          "A SELECTION is a key. With a / at its end it is all keys below, and * stands for anything "
                          "but a /. Name as many as you like.\n");
  command.arguments.push_back({"[SELECTION...]", "keys, prefixes or patterns"});
  command.flags = command.flags + shared + client_flags();
  flag_in(command.flags, "--output").help = "simple or json";
  flag_in(command.flags, "--timeout").help = "longest time for which the cluster may be silent";
  return command;
}

Flags source_flags() {
  return {{"--from", "BACKUP", "the folder of `whitewater backup`, or a snapshot file of Whitewater or etcd"},
          {.name = "--cluster",
           .value = "ID",
           .help = "the backup is of this cluster; `any` for a file that names none",
           .needs = "--from"}};
}

int run_stoppable(int (*work)(const Line&), const Line& line) {
  // Treat SIGHUP like SIGTERM, unless it is already ignored, as it is under nohup.
  if (std::signal(SIGHUP, [](int) { (void)std::raise(SIGTERM); }) == SIG_IGN) (void)std::signal(SIGHUP, SIG_IGN);
  try {
    return run_long_work([&] { return work(line); });
  } catch (const OutputClosed&) {
    return CliExit::failure;
  }
}

undo::Selection read_selection(const Line& line, Unselected unselected) {
  undo::Selection selection;
  if (line.words.empty() && !line.has("--namespace")) {
    if (unselected == Unselected::wrong_line) throw WrongLine{"SELECTION is required"};
    selection.included.emplace_back(Words{""}, true, "the selection");
  }
  for (const std::string& word : line.words) selection.included.push_back(read_pattern(line, "SELECTION", word));
  for (const std::string& word : line.value("--exclude").list)
    selection.excluded.push_back(read_pattern(line, "--exclude", word));
  if (line.has("--namespace")) selection.included.push_back(read_namespace(line));
  // --exclude takes only one value. In `/app/ --exclude /app/a/ /app/b/`, the user probably meant to exclude /app/b/,
  // but it is parsed as another prefix to include. Including it is pointless, because /app/ already covers it. Commands
  // that write reject such a redundant argument as a likely mistake.
  for (std::size_t i = 1; i < line.words.size() && !selection.excluded.empty() && line.values.contains("--yes"); ++i) {
    if (line.words[i].find('*') == std::string::npos && selection.included.front().matches(line.words[i]))
      throw WrongLine{quote(line.words[i]) + " is selected twice. To leave it out, write --exclude before it"};
  }
  return selection;
}

std::string connection_flags(const Line& line) {
  std::string text;
  if (line.has("--endpoints")) text += " --endpoints " + shell_word(options::join_list(line.value("--endpoints").list));
  if (line.has("--user") && line.target.endpoints.front().login)
    text += " --user " + shell_word(line.target.endpoints.front().login->user);
  text += repeat_flags(line, {"--password-file", "--cacert", "--cert", "--key", "--tls-server-name",
                              "--peer-secret-file", "--peer-cert-file", "--peer-key-file", "--peer-trusted-ca-file"});
  if (line.has("--insecure-skip-tls-verify"))
    text += " --insecure-skip-tls-verify=" + shell_word(line.text("--insecure-skip-tls-verify"));
  return text;
}

std::string revert_command(const Line& line, undo::Span span, undo::Kind only) {
  std::string text = "whitewater undo";
  for (const std::string& word : line.words) text += " " + shell_word(word);
  for (const std::string& word : line.value("--exclude").list) text += " --exclude " + shell_word(word);
  for (const char* flag : {"--prefix", "--escaped"}) text += line.is_on(flag) ? std::string(" ") + flag : "";
  text += repeat_flags(line, {"--namespace", "--etcd-prefix"}) + " --revision " + std::to_string(span.after + 1);
  if (span.until > span.after + 1) text += fmt::format("..{} --only {}", span.until, name_of(only));
  return text + repeat_flags(line, {"--from", "--cluster"}) + connection_flags(line);
}

std::optional<undo::Point> read_point(const Line& line, std::string_view flag) {
  if (!line.has(flag)) return std::nullopt;
  const auto parsed = undo::parse_point(line.text(flag), {time_of_day(), local_offset});
  if (const auto* point = std::get_if<undo::Point>(&parsed)) return *point;
  throw WrongLine{std::string(flag) + ": \"" + line.text(flag) + "\" " + std::get<std::string>(parsed)};
}

Console::Console()
    : observer_{progress_.callback(), progress_.callback(with_commas),
                [this](const std::string& text) { note(text); }} {}

void Console::print(const std::string& text) {
  progress_.clear();
  if (cli::print(text)) return;
  if (errno == EPIPE) throw OutputClosed{};
  throw base::FatalError(base::ExitCode::failure, "standard output cannot be written");
}

void Console::report(const std::string& text) {
  progress_.clear();
  if (!cli::print(text)) say(text);
}

bool Console::confirms(const std::string& question) {
  say(question + " [y/N] ");
  const std::optional<std::string> answer = next_input_line();
  if (!answer) say(is_stopped() ? "\n" : "\nwhitewater: no answer came; --yes goes on without one\n");
  const std::string word = options::folded(answer.value_or(""));
  return !is_stopped() && (word == "y" || word == "yes");
}

void Console::say(const std::string& text) {
  progress_.clear();
  std::fputs(text.c_str(), stderr);
}

UndoSession::UndoSession(const Line& line, const undo::Selection& selection, Needs needs, Console& console) {
  const undo::BackupChoice choice = read_backup_choice(line);
  try {
    cluster_ = std::make_unique<undo::Cluster>(connect(line), selection.ranges().front().begin, console.observer());
  } catch (const base::FatalError& error) {
    if (needs == Needs::cluster || choice.path.empty() || error.code() != base::ExitCode::network) throw;
    const std::string_view why = error.what();
    console.note("reading the backup alone, because the cluster does not answer: " +
                 std::string(why.substr(0, why.find('\n'))));
  }
  sources_ = std::make_unique<undo::Sources>(cluster_.get(), choice, console.observer());
}

void despite_compaction(const std::function<void()>& work) {
  try {
    return work();
  } catch (const undo::Refusal& refusal) {
    if (!refusal.is(api::Error::compacted)) throw;
  }
  work();
}

std::string describe_time(backup::Time time, std::string_view typed) {
  const backup::Time now = time_of_day();
  return undo::time_as_typed(time, typed, {now, local_offset}) + ", " + describe_duration(now - time) + " ago";
}

}  // namespace whitewater::cli
