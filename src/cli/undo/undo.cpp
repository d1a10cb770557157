// `whitewater undo` restores keys to an earlier state (--to), or reverts given revisions (--revision). It saves its
// planned writes in a file, from which a later run can finish them (--resume) or revert them (--take-back).
#include <fmt/format.h>

#include <set>

#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/undo/commands.hpp"
#include "cli/undo/plan_run.hpp"
#include "cli/undo/wording.hpp"
#include "undo/plan_file.hpp"
#include "undo/revert.hpp"

namespace whitewater::cli {
namespace {

// `undo --to` scans at most this many revisions after the target, because the scan takes time and loads the cluster.
constexpr kv::Revision searched_max = 50'000;

void refuse_beside(const Line& line, const std::string& flag, std::initializer_list<const char*> others,
                   const char* why) {
  for (const char* other : others) {
    if (line.has(other)) throw WrongLine{flag + " excludes " + other + ": " + why};
  }
}

// Returns advice for the user of `undo --to`, which restores the revision `point`. It covers two cases:
// 1. Keys were written and then deleted after `point`, so the undo does not bring back their last values. These keys
//    are also recorded in `plan`.
// 2. There is nothing to undo, but `point` itself changed or deleted keys. The user may have meant the revision before
//    it.
std::string remark_on_changes(const Line& line, const undo::Sources& sources, kv::Revision point, undo::Plan& plan) {
  std::set<std::string> written;
  std::set<std::string> lost;
  undo::Span deletes;
  bool may_be_late = false;
  const undo::Span span{std::max<kv::Revision>(point - 1, 1), std::min(sources.last_revision(), point + searched_max)};
  const auto gaps = sources.read_changes(read_selection(line), span, [&](const undo::Change& change) {
    may_be_late = may_be_late || (change.revision == point && change.kind != undo::Kind::added);
    if (change.revision == point || change.lease != 0) return;
    lost.erase(std::string(change.key));
    if (change.kind != undo::Kind::deleted) return (void)written.emplace(change.key);
    deletes = {deletes.is_empty() ? change.revision - 1 : deletes.after, change.revision};
    lost.insert(written.extract(std::string(change.key)));
  });
  plan.written_before_delete.assign(lost.begin(), lost.end());
  std::string text;
  if (plan.steps.empty() && may_be_late)
    text = "  If the point's own revision was the mistake: " + revert_command(line, {point - 1, point}) + "\n";
  // Suggest a command that restores each deleted key to the last value that it had. Do not suggest it with --namespace.
  // Kubernetes may mark a namespace's objects as terminating before it deletes them, and would delete them again if
  // they were restored with that mark.
  if (!lost.empty() && !line.has("--namespace"))
    text += "  To get them as they were deleted, run instead: " + revert_command(line, deletes) + "\n";
  if (span.until < sources.last_revision() || (!gaps.empty() && gaps.back().until > point))
    text += "  Not all later revisions were read, so keys that were written and deleted since may not be named.\n";
  return text;
}

int undo_to_point(const Line& line, Console& console, PlanRun& run) {
  const undo::Selection selection = read_selection(line);
  const auto point = read_point(line, "--to");
  if (!point) throw WrongLine{"--to is required, or --revision; `whitewater history` helps to find them"};
  const UndoSession session(line, selection, UndoSession::Needs::cluster, console);
  undo::Cluster& cluster = *session.cluster();
  undo::Past past;
  undo::Plan plan;
  despite_compaction([&] {
    past = session.sources().state_at(*point);
    plan = make_plan(*cluster.state_at(0), *past.state, past.lineage, selection,
                     {line.is_on("--revert-changed"), line.is_on("--delete-added")}, run.begin_draft());
  });
  const auto* typed = std::get_if<backup::Time>(&*point);
  const auto time = typed != nullptr ? *typed : past.state->received_at();
  const auto distance = static_cast<std::uint64_t>(session.sources().last_revision() - past.revision);
  const std::string age = time ? describe_time(*time, line.text("--to")) : count_of(distance, "revision") + " ago";
  const std::string title = fmt::format("Back to revision {} ({}), from {}", past.revision, age, past.origin);
  std::string remarks;
  try {
    remarks = remark_on_changes(line, session.sources(), past.revision, plan);
  } catch (const base::FatalError& error) {
    check_not_stopped();
    console.note(std::string("the changes after the point could not be read: ") + error.what());
  }
  return run.run(cluster, std::move(plan), {Purpose::point, title, past.revision, remarks});
}

undo::Span read_revisions(const Line& line) {
  const std::string& text = line.text("--revision");
  const std::size_t dots = text.find("..");
  const auto first = undo::parse_revision(text.substr(0, dots));
  const auto last = dots == std::string::npos ? first : undo::parse_revision(text.substr(dots + 2));
  if (!first || !last || *first < 2 || *last < *first)
    throw is_not("--revision", text, "a revision with a change, or the first and the last one as in 90211..90377");
  return {*first - 1, *last};
}

std::optional<undo::Kind> read_kind(const Line& line) {
  for (const undo::Kind kind : {undo::Kind::added, undo::Kind::changed, undo::Kind::deleted}) {
    if (line.text("--only") == name_of(kind)) return kind;
  }
  if (line.has("--only")) throw is_not("--only", line.text("--only"), "added, changed or deleted");
  return std::nullopt;
}

int undo_revisions(const Line& line, Console& console, PlanRun& run) {
  refuse_beside(line, "--revision", {"--to", "--revert-changed", "--delete-added"},
                "it takes back every kind of change, or --only one, and leaves what was written later");
  const undo::Span span = read_revisions(line);
  const std::optional<undo::Kind> only = read_kind(line);
  const undo::Selection selection = read_selection(line, Unselected::all_keys);
  const UndoSession session(line, selection, UndoSession::Needs::cluster, console);
  undo::Cluster& cluster = *session.cluster();
  undo::Past before;
  undo::Plan plan;
  despite_compaction([&] {
    (void)session.sources().revision_of(span.until);
    before = session.sources().state_at(span.after);
    undo::Revert revert(only, run.begin_draft());
    undo::Coverage coverage(selection);
    bool has_changes = false;
    const auto gaps = session.sources().read_changes({selection.included}, span, [&](const undo::Change& change) {
      if (coverage.see(change.key)) has_changes = revert.add(change) || has_changes;
    });
    if (!gaps.empty()) throw undo::Refusal(fmt::format("no source holds revision {}. Use --to", gaps.front().until));
    if (cluster.has_guessed_an_end()) throw undo::Refusal("without gRPC, this user may have missed changes. Use --to");
    // A key pattern from the command line is reported as a likely typo if it matches no key at all. So far, the
    // patterns were tried only on the keys that changed in the --revision range. Also try them on the keys that exist
    // now, and on those that existed before that range.
    const auto present = cluster.state_at(0);
    for (const undo::State* state : {present.get(), before.state.get()}) {
      if (!coverage.unmatched().empty())
        state->list({selection.included}, [&](std::string_view key, kv::RecordId) { coverage.see(key); });
    }
    plan = std::move(revert).finish(*before.state, *present);
    plan.unmatched = coverage.unmatched();
    if (!has_changes && plan.unmatched.empty())
      throw undo::Refusal("no such change is in that revision: see `history`");
  });
  const auto time = before.state->received_at();
  const std::string title = fmt::format("Take back revision {}{}, from {}", line.text("--revision"),
                                        time ? " (after " + describe_time(*time, "") + ")" : "", before.origin);
  return run.run(cluster, std::move(plan), {Purpose::revisions, title, span.after});
}

int undo_saved(const Line& line, const std::string& flag, Console& console, PlanRun& run) {
  refuse_beside(line, flag,
                {"--to", "--revision", "--from", "--namespace", "--exclude", "--prefix", "--revert-changed",
                 "--delete-added", "--save-in"},
                "the file says what is to be done");
  if (!line.words.empty()) throw WrongLine{flag + " takes one file, and no selection"};
  const bool is_back = flag == "--take-back";
  const auto file = backup::InputFile::open(line.text(flag));
  undo::SavedPlan saved = undo::read_plan(*file);
  undo::Cluster cluster(connect(line), saved.steps.front().key, console.observer());
  if (cluster.id() != saved.cluster) {
    file->refuse(fmt::format("was saved for another cluster: for {}, and this is {}", base::to_hex(saved.cluster),
                             base::to_hex(cluster.id())));
  }
  if (is_back) std::ranges::for_each(saved.steps, [](undo::Difference& step) { std::swap(step.from, step.to); });
  undo::Plan plan = rest_of(std::move(saved.steps), *cluster.state_at(0));
  std::string value;
  for (std::size_t i = 0; i < plan.steps.size(); ++i) {
    if (plan.steps[i].to.exists()) read_saved_value(*file, plan.steps[i].to, value);
    console.observer().on_count("checking the saved values", i, plan.steps.size());
  }
  const std::string title = (is_back ? "Take back " : "Finish ") + file->name();
  return run.run(cluster, std::move(plan), {is_back ? Purpose::take_back : Purpose::resume, title, saved.point});
}

}  // namespace

int undo_changes(const Line& line) {
  Console console;
  PlanRun run(line, console);
  for (const char* flag : {"--resume", "--take-back"}) {
    if (line.has(flag)) return undo_saved(line, flag, console, run);
  }
  return line.has("--revision") ? undo_revisions(line, console, run) : undo_to_point(line, console, run);
}

}  // namespace whitewater::cli
