#include "cli/undo/session.hpp"

#include <cerrno>
#include <ctime>

#include "backup/catalog.hpp"
#include "cli/ask.hpp"
#include "cli/output.hpp"
#include "cli/quoted_text.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/undo/wording.hpp"

namespace whitewater::cli {
namespace {

undo::Pattern read_pattern(const Line& line, const std::string& name, const std::string& text) {
  // An unset variable of the shell must not select everything.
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
  return {pieces, line.is_on("--prefix") || text.ends_with('/')};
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

undo::Selection read_selection(const Line& line) {
  if (line.words.empty()) throw WrongLine{"SELECTION is required"};
  undo::Selection selection;
  for (const std::string& word : line.words) selection.included.push_back(read_pattern(line, "SELECTION", word));
  for (const std::string& word : line.value("--exclude").list)
    selection.excluded.push_back(read_pattern(line, "--exclude", word));
  return selection;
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

std::string describe_point(const undo::Point& point, kv::Revision revision) {
  const auto* time = std::get_if<backup::Time>(&point);
  return "revision " + std::to_string(revision) + (time != nullptr ? " (" + backup::format_time(*time) + ")" : "");
}

}  // namespace whitewater::cli
