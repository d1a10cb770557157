// `whitewater history` lists the latest changes of the selected keys, or all of their changes. It also prints totals,
// bursts of changes, and the commands that undo them.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <deque>
#include <map>

#include "backup/catalog.hpp"
#include "base/utf8.hpp"
#include "cli/undo/commands.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "undo/bursts.hpp"
#include "undo/unified_diff.hpp"

namespace whitewater::cli {
namespace {

constexpr std::size_t patched_bytes_max = 256UL << 20;

// Describes a series of changes, such as "4,812 deletes in 3 s from revision 90,211 at 2026-03-01T14:05:00.250Z".
std::string describe_stretch(const undo::Stretch& stretch) {
  constexpr std::array<const char*, undo::kind_count> nouns{"new key", "overwrite", "delete"};
  const auto revision_text = [](kv::Revision revision) { return with_commas(static_cast<std::uint64_t>(revision)); };
  std::string text = count_of(stretch.count, nouns.at(static_cast<std::size_t>(stretch.kind)));
  const std::string first = revision_text(stretch.first.revision);
  if (stretch.first.revision == stretch.last.revision) {
    text += " in revision " + first;
  } else if (stretch.first.time && stretch.last.time) {
    text += " in " + describe_duration(std::chrono::milliseconds(stretch.last.elapsed_ms - stretch.first.elapsed_ms)) +
            " from revision " + first;
  } else {
    return text + " from revision " + first + " to " + revision_text(stretch.last.revision);
  }
  return stretch.first.time ? text + " at " + backup::format_time(*stretch.first.time) : text;
}

std::string revert_of(const Line& line, const undo::Stretch& stretch) {
  return revert_command(line, {stretch.first.revision - 1, stretch.last.revision}, stretch.kind);
}

// Returns the unified diff of two values. `before` is nullopt if the earlier value is not known.
std::string patch_of(const std::optional<std::string>& before, std::string_view after) {
  if (!before) return "(the earlier value is not in the history)\n";
  if (!base::is_text(*before) || !base::is_text(after)) return *before == after ? "" : "(binary)\n";
  return undo::unified_diff(*before, after);
}

boost::json::array json_of_stretches(const Line& line, std::span<const undo::Stretch> stretches) {
  boost::json::array list;
  for (const undo::Stretch& one : stretches) {
    boost::json::object object{{"change", name_of(one.kind)},
                               {"count", one.count},
                               {"first_revision", one.first.revision},
                               {"last_revision", one.last.revision},
                               {"first_key", base::key_text(one.first_key)},
                               {"undo", revert_of(line, one)}};
    if (one.first.time) object["first_time"] = backup::format_time(*one.first.time);
    if (one.last.time) object["last_time"] = backup::format_time(*one.last.time);
    list.push_back(std::move(object));
  }
  return list;
}

class HistoryReport {
 public:
  HistoryReport(const Line& line, undo::Span span, Console& console)
      : line_(line),
        console_(console),
        is_json_(line.output == Output::json),
        lists_all_(line.is_on("--all")),
        has_times_(line.has("--from")),
        revision_width_(std::max<std::size_t>(std::to_string(span.until).size(), 8)),
        out_(is_json_ ? fmt::format(R"({{"since":{},"until":{},"changes":[)", span.after, span.until) : "") {}

  [[nodiscard]] bool has_printed() const { return has_printed_; }

  void add(const undo::Change& change) {
    tally_.add(change);
    if (count_++ == 0) first_key_ = change.key;
    has_several_keys_ = has_several_keys_ || change.key != first_key_;
    if (lists_all_ && !line_.is_on("--patch")) return list(change);
    if (!lists_all_ && kept_.size() == listed_keys_max) kept_.pop_front();
    kept_.emplace_back(change);
    if (lists_all_ && (kept_bytes_ += change.key.size() + change.value.size()) > patched_bytes_max)
      throw undo::Refusal("--all with --patch takes at most 256 MiB of changes. Select less, or give --since");
  }

  void finish(const undo::Sources& sources, const std::vector<undo::Span>& gaps) {
    if (!lists_all_ && !is_json_ && count_ > kept_.size())
      out_ += fmt::format("The last {} of {}; --all lists each.\n", kept_.size(), count_of(count_, "change"));
    if (line_.is_on("--patch")) {
      list_with_patches(sources, gaps);
    } else {
      for (const undo::KeptChange& kept : kept_) list(kept.get());
    }
    if (is_json_) add_json_summary(gaps);
    if (has_late_times_) out_ += "* The backup fetched this change late, so it is older than this time.\n";
    if (!is_json_) add_summary();
    console_.print(out_);
  }

 private:
  using Values = std::map<std::string, std::optional<std::string>>;

  void add_row(std::string_view revision, std::string_view time, std::string_view kind, std::string_view size,
               std::string_view key) {
    out_ += fmt::format("{:<{}}  {}{:<7}  {:<9}  {}\n", revision, revision_width_,
                        has_times_ ? fmt::format("{:<26}", time) : "", kind, size, key);
  }

  // Returns the value at `revision` of each key that has a change in `kept_`. A key that did not exist gets an empty
  // value.
  [[nodiscard]] Values values_at(const undo::Sources& sources, kv::Revision revision) const {
    Values values;
    for (const undo::KeptChange& kept : kept_) values[std::string(kept.get().key)] = "";
    std::vector<undo::State::Wanted> wanted;
    for (const auto& [key, value] : values) wanted.push_back({key, {}, 0});
    const auto keep = [&](auto, auto, const kv::RecordView& record) { values[std::string(record.key)] = record.value; };
    try {
      sources.state_at(revision).state->read(std::move(wanted), keep);
    } catch (const base::FatalError& error) {
      if (error.code() != base::ExitCode::corrupt) throw;
      return {};
    }
    return values;
  }

  void list_with_patches(const undo::Sources& sources, const std::vector<undo::Span>& gaps) {
    Values values;
    kv::Revision previous = 0;
    for (const undo::KeptChange& kept : kept_) {
      const undo::Change change = kept.get();
      const auto lies_between = [&](undo::Span gap) { return gap.after >= previous && gap.until < change.revision; };
      if (previous == 0 || std::ranges::any_of(gaps, lies_between)) values = values_at(sources, change.revision - 1);
      previous = change.revision;
      std::optional<std::string>& value = values[std::string(change.key)];
      list(change, patch_of(change.kind == undo::Kind::added ? "" : value, change.value));
      value = change.value;
    }
  }

  void list(const undo::Change& change, const std::string& patch = {}) {
    const bool is_first = listed_++ == 0;
    const bool is_put = change.kind != undo::Kind::deleted;
    if (is_json_) {
      boost::json::object object = json_of_key(change.key);
      object.insert({{"revision", change.revision}, {"change", name_of(change.kind)}});
      if (change.time) object["time"] = backup::format_time(*change.time);
      if (change.is_late) object["is_time_late"] = true;
      if (is_put) object.insert({{"bytes", change.value.size()}, {"leased", change.lease != 0}});
      if (line_.is_on("--patch")) object["patch"] = patch;
      out_ += (is_first ? "" : ",") + serialize(object);
    } else {
      if (is_first) add_row("REVISION", "TIME", "CHANGE", "SIZE", "KEY");
      add_row(std::to_string(change.revision),
              change.time ? backup::format_time(*change.time) + (change.is_late ? "*" : "") : "-", name_of(change.kind),
              is_put ? describe_bytes(change.value.size()) : "-",
              base::key_text(change.key) + (change.lease != 0 ? "  (with a lease)" : ""));
      out_ += patch;
      has_late_times_ = has_late_times_ || change.is_late;
    }
    if (out_.size() < printed_at_once_bytes) return;
    console_.print(std::exchange(out_, {}));
    has_printed_ = true;
  }

  [[nodiscard]] std::span<const undo::Stretch> listed_deletes() const {
    const std::span<const undo::Stretch> deletes = tally_.ticks(undo::Kind::deleted);
    return lists_all_ ? deletes : deletes.last(std::min(deletes.size(), listed_keys_max));
  }

  void add_summary() {
    const std::vector<undo::Stretch> totals = tally_.totals();
    if (has_several_keys_ || count_ > listed_keys_max) {
      out_ += "\nIn all\n";
      for (const undo::Stretch& total : totals) out_ += "  " + describe_stretch(total) + "\n";
    }
    const std::vector<undo::Stretch> bursts = tally_.bursts();
    if (!bursts.empty()) out_ += "\nBursts\n";
    for (const undo::Stretch& burst : bursts) {
      out_ += fmt::format("  {}\n    the first is {}; the point before it is {}\n    {}\n", describe_stretch(burst),
                          base::key_text(burst.first_key), burst.first.revision - 1, revert_of(line_, burst));
    }
    // Suggest an undo command for each revision with deletes, and one more for all deletes together. Leave out deletes
    // that belong to a burst of changes, because each burst's undo command was printed above.
    std::vector<undo::Stretch> deletes(listed_deletes().begin(), listed_deletes().end());
    if (tally_.ticks(undo::Kind::deleted).size() > 1 && has_several_keys_) deletes.push_back(totals.back());
    std::erase_if(deletes, [&](const undo::Stretch& one) {
      return std::ranges::any_of(bursts, [&](const undo::Stretch& burst) {
        return burst.kind == one.kind && burst.first.revision <= one.first.revision &&
               one.last.revision <= burst.last.revision;
      });
    });
    if (!deletes.empty()) out_ += "\nDeletes\n";
    for (const undo::Stretch& one : deletes)
      out_ += fmt::format("  {}\n    {}\n", describe_stretch(one), revert_of(line_, one));
  }

  void add_json_summary(const std::vector<undo::Span>& gaps) {
    boost::json::array list;
    for (const undo::Span gap : gaps)
      list.push_back(boost::json::object{{"first_revision", gap.after + 1}, {"last_revision", gap.until}});
    out_ += fmt::format(R"(],"count":{},"totals":{},"bursts":{},"deletes":{},"gaps":{}}})", count_,
                        serialize(json_of_stretches(line_, tally_.totals())),
                        serialize(json_of_stretches(line_, tally_.bursts())),
                        serialize(json_of_stretches(line_, listed_deletes())), serialize(list));
    out_ += '\n';
  }

  const Line& line_;
  Console& console_;
  bool is_json_;
  bool lists_all_;
  bool has_times_;
  std::size_t revision_width_;
  std::string out_;  // The output that has not been printed yet.
  undo::Tally tally_;
  // The key changes that finish() will print. Without --all, only the latest listed_keys_max are kept.
  std::deque<undo::KeptChange> kept_;
  std::size_t kept_bytes_ = 0;
  std::uint64_t count_ = 0;
  std::uint64_t listed_ = 0;
  std::string first_key_;
  bool has_several_keys_ = false;
  bool has_late_times_ = false;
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
  undo::Coverage coverage(selection);
  despite_compaction([&] {
    if (report && report->has_printed())
      throw base::FatalError(base::ExitCode::failure, "a compaction has cut the list short: run the command again");
    report.emplace(line, span, console);
    gaps = session.sources().read_changes({selection.included}, span, [&](const undo::Change& change) {
      if (coverage.see(change.key)) report->add(change);
    });
  });
  report.value().finish(session.sources(), gaps);
  const std::string others = session.sources().describe_other_clusters(span.after + 1);
  for (const undo::Span gap : gaps) {
    const std::string first = gap.until > gap.after + 1 ? fmt::format("s {} to", gap.after + 1) : "";
    const std::string what = fmt::format("the changes of revision{} {} are", first, gap.until);
    const char* absent =
        others.empty() ? " neither in the cluster's history nor in the backup" : " not of this cluster";
    console.note(what + (line.has("--from") ? absent : " compacted; --from reads them from a backup"));
  }
  if (!others.empty()) console.note("this is the history of the newest cluster only" + others);
  if (session.cluster() != nullptr && session.cluster()->has_guessed_an_end())
    console.note("without gRPC, this user's history ends where the member fell silent for 2 s");
  if (!coverage.unmatched().empty() && line.output != Output::json)
    console.note("among the keys that have changed, " + describe_unmatched(coverage.unmatched()));
  return CliExit::ok;
}

}  // namespace whitewater::cli
