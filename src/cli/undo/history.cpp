// `whitewater history`: the last changes of a selection or all of them, their sums, and their bursts.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <deque>

#include "backup/catalog.hpp"
#include "base/utf8.hpp"
#include "cli/undo/commands.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "undo/bursts.hpp"

namespace whitewater::cli {
namespace {

constexpr std::size_t printed_at_once_bytes = 64UL << 10;

std::string describe_duration(std::int64_t ms) {
  if (ms < 1000) return "under 1 s";
  const std::int64_t seconds = (ms + 500) / 1000;
  if (seconds < 120) return fmt::format("{} s", seconds);
  return seconds < 7200 ? fmt::format("{} min", seconds / 60) : fmt::format("{} h", seconds / 3600);
}

// "4,812 deletes in 3 s from revision 90,211 at 2026-03-01T14:05:00.250Z"
std::string describe_stretch(const undo::Stretch& stretch) {
  constexpr std::array<const char*, undo::kind_count> nouns{"new key", "overwrite", "delete"};
  const auto revision_text = [](kv::Revision revision) { return with_commas(static_cast<std::uint64_t>(revision)); };
  std::string text = count_of(stretch.count, nouns.at(static_cast<std::size_t>(stretch.kind)));
  const std::string first = revision_text(stretch.first.revision);
  if (stretch.first.revision == stretch.last.revision) {
    text += " in revision " + first;
  } else if (stretch.first.time && stretch.last.time) {
    text += " in " + describe_duration(stretch.last.elapsed_ms - stretch.first.elapsed_ms) + " from revision " + first;
  } else {
    return text + " from revision " + first + " to " + revision_text(stretch.last.revision);
  }
  return stretch.first.time ? text + " at " + backup::format_time(*stretch.first.time) : text;
}

boost::json::array json_of_stretches(const std::vector<undo::Stretch>& stretches) {
  boost::json::array list;
  for (const undo::Stretch& one : stretches) {
    boost::json::object object{{"change", name_of(one.kind)},
                               {"count", one.count},
                               {"first_revision", one.first.revision},
                               {"last_revision", one.last.revision},
                               {"first_key", base::key_text(one.first_key)}};
    if (one.first.time) object["first_time"] = backup::format_time(*one.first.time);
    if (one.last.time) object["last_time"] = backup::format_time(*one.last.time);
    list.push_back(std::move(object));
  }
  return list;
}

class HistoryReport {
 public:
  HistoryReport(const Line& line, undo::Span span, Console& console)
      : console_(console),
        is_json_(line.output == Output::json),
        lists_all_(line.is_on("--all")),
        has_times_(line.has("--from")),
        revision_width_(std::max<std::size_t>(std::to_string(span.until).size(), 8)),
        out_(is_json_ ? fmt::format(R"({{"since":{},"until":{},"changes":[)", span.after, span.until) : "") {}

  [[nodiscard]] std::uint64_t count() const { return count_; }
  [[nodiscard]] bool has_printed() const { return has_printed_; }

  void add(const undo::Change& change) {
    tally_.add(change);
    has_several_keys_ = has_several_keys_ || (!last_.empty() && last_.back().key != change.key);
    if (last_.size() == listed_keys_max) last_.pop_front();
    last_.push_back({change, std::string(change.key)});
    ++count_;
    if (lists_all_) list(change);
  }

  void finish(const std::vector<undo::Span>& gaps) {
    if (!lists_all_ && !is_json_ && count_ > last_.size())
      out_ += fmt::format("The last {} of {}; --all lists each.\n", last_.size(), count_of(count_, "change"));
    if (lists_all_) last_.clear();
    for (Kept& kept : last_) {
      kept.change.key = kept.key;
      list(kept.change);
    }
    if (is_json_) add_json_summary(gaps);
    if (!is_json_ && (has_several_keys_ || count_ > listed_keys_max)) add_summary();
    console_.print(out_);
  }

 private:
  struct Kept {
    undo::Change change;
    std::string key;
  };

  void add_row(std::string_view revision, std::string_view time, std::string_view kind, std::string_view size,
               std::string_view key) {
    out_ += fmt::format("{:<{}}  {}{:<7}  {:<9}  {}\n", revision, revision_width_,
                        has_times_ ? fmt::format("{:<26}", time) : "", kind, size, key);
  }

  void list(const undo::Change& change) {
    const bool is_first = listed_++ == 0;
    const bool is_put = change.kind != undo::Kind::deleted;
    if (is_json_) {
      boost::json::object object = json_of_key(change.key);
      object.insert({{"revision", change.revision}, {"change", name_of(change.kind)}});
      if (change.time) object["time"] = backup::format_time(*change.time);
      if (is_put) object.insert({{"bytes", change.value_bytes}, {"leased", change.is_leased}});
      out_ += (is_first ? "" : ",") + serialize(object);
    } else {
      if (is_first) add_row("REVISION", "TIME", "CHANGE", "SIZE", "KEY");
      add_row(std::to_string(change.revision), change.time ? backup::format_time(*change.time) : "-",
              name_of(change.kind), is_put ? describe_bytes(change.value_bytes) : "-",
              base::key_text(change.key) + (change.is_leased ? "  (with a lease)" : ""));
    }
    if (out_.size() < printed_at_once_bytes) return;
    console_.print(std::exchange(out_, {}));
    has_printed_ = true;
  }

  void add_summary() {
    out_ += "\nIn all\n";
    for (const undo::Stretch& total : tally_.totals()) out_ += "  " + describe_stretch(total) + "\n";
    const std::vector<undo::Stretch> bursts = tally_.bursts();
    if (!bursts.empty()) out_ += "\nBursts\n";
    for (const undo::Stretch& burst : bursts) {
      out_ += fmt::format("  {}\n    the first is {}; the point before it is {}\n", describe_stretch(burst),
                          base::key_text(burst.first_key), burst.first.revision - 1);
    }
  }

  void add_json_summary(const std::vector<undo::Span>& gaps) {
    boost::json::array list;
    for (const undo::Span gap : gaps)
      list.push_back(boost::json::object{{"first_revision", gap.after + 1}, {"last_revision", gap.until}});
    out_ += fmt::format(R"(],"count":{},"totals":{},"bursts":{},"gaps":{}}})", count_,
                        serialize(json_of_stretches(tally_.totals())), serialize(json_of_stretches(tally_.bursts())),
                        serialize(list));
    out_ += '\n';
  }

  Console& console_;
  bool is_json_;
  bool lists_all_;
  bool has_times_;
  std::size_t revision_width_;
  std::string out_;  // not printed yet
  undo::Tally tally_;
  std::deque<Kept> last_;
  std::uint64_t count_ = 0;
  std::uint64_t listed_ = 0;
  bool has_several_keys_ = false;
  bool has_printed_ = false;
};

}  // namespace

int show_history(const Line& line) {
  const undo::Selection selection = read_selection(line);
  const auto since = read_point(line, "--since");
  const auto until = read_point(line, "--until");
  Console console;
  const UndoSession session(line, selection, UndoSession::Needs::cluster_or_backup, console);
  const auto revision_of = [&](const std::optional<undo::Point>& point, kv::Revision otherwise) {
    const undo::Dated dated = point ? session.sources().revision_of(*point) : undo::Dated{otherwise};
    if (!dated.doubt.empty()) console.note(fmt::format("{}. Revision {} stands for it", dated.doubt, dated.revision));
    return dated.revision;
  };
  const undo::Span span{revision_of(since, 1), revision_of(until, session.sources().last_revision())};
  if (until && span.until < span.after) throw WrongLine{"--until is before --since"};

  std::optional<HistoryReport> report;
  std::vector<undo::Span> gaps;
  despite_compaction([&] {
    if (report && report->has_printed())
      throw base::FatalError(base::ExitCode::failure, "a compaction has cut the list short: run the command again");
    report.emplace(line, span, console);
    gaps = session.sources().read_changes(selection, span, [&](const undo::Change& change) { report->add(change); });
  });
  report->finish(gaps);
  for (const undo::Span gap : gaps) {
    const std::string first = gap.until > gap.after + 1 ? fmt::format("s {} to", gap.after + 1) : "";
    const std::string what = fmt::format("the changes of revision{} {} are", first, gap.until);
    console.note(what + (line.has("--from") ? " neither in the cluster's history nor in the backup"
                                            : " compacted; --from reads them from a backup"));
  }
  if (report->count() == 0 && line.output != Output::json)
    console.note("no selected key has changed. A prefix ends with /, or needs --prefix");
  return CliExit::ok;
}

}  // namespace whitewater::cli
