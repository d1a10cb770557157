// `whitewater export` and `whitewater import`, which write and read keys and their values as a text file
// (undo/key_file.hpp).
#include <fmt/format.h>

#include <filesystem>

#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/keys/commands.hpp"
#include "cli/undo/plan_run.hpp"
#include "cli/undo/wording.hpp"
#include "undo/key_file.hpp"

namespace whitewater::cli {
namespace {

undo::Pairs read_imported(const std::string& path, Console& console) {
  const auto file = path == "-" ? backup::InputFile::of_standard_input(std::filesystem::temp_directory_path(),
                                                                       console.observer().on_bytes)
                                : backup::InputFile::open(path);
  if (file->size_bytes() > undo::key_file_bytes_max) file->refuse("holds more than 256 MiB. Import it in parts");
  std::string bytes;
  file->read(0, file->size_bytes(), bytes);
  return undo::read_key_file(file->name(), bytes);
}

}  // namespace

int export_keys(const Line& line) {
  const undo::Selection selection = read_selection(line);
  const auto point = read_point(line, "--at");
  Console console;
  const UndoSession session(line, selection, UndoSession::Needs::cluster_or_backup, console);
  const undo::Past past = session.sources().state_at(
      point.value_or(line.has("--from") ? undo::Point(undo::EndOfBackup{}) : session.sources().last_revision()));
  undo::Coverage coverage(selection);
  std::map<std::string, kv::RecordId> listed;
  past.state->list({selection.included}, [&](std::string_view key, kv::RecordId id) {
    if (coverage.see(key)) listed[std::string(key)] = id;
  });
  std::erase_if(listed, [](const auto& one) { return one.second.main == 0; });
  if (!coverage.unmatched().empty()) throw undo::Refusal(describe_unmatched(coverage.unmatched()));
  std::vector<undo::State::Wanted> wanted;
  for (const auto& [key, id] : listed) wanted.push_back({key, id, wanted.size()});

  // Read all keys before printing any, so that a failure does not leave a partial file that looks complete.
  const bool is_json = line.output == Output::json;
  Words entries(wanted.size());
  Words leased;
  std::size_t bytes = 0;
  past.state->read(std::move(wanted), [&](std::size_t i, kv::RecordId, const kv::RecordView& record) {
    if (record.lease != 0) return (void)leased.emplace_back(record.key);
    entries[i] = format_entry(is_json ? undo::KeyFileForm::json : undo::KeyFileForm::yaml, record.key, record.value);
    if ((bytes += entries[i].size() + 4) + 100 > undo::key_file_bytes_max)
      throw undo::Refusal("the file would hold more than 256 MiB. Select less, or use `whitewater snapshot save`");
  });
  std::erase(entries, "");
  std::string out = is_json ? "{" : fmt::format("# revision {}{}", past.revision, entries.empty() ? "\n{}" : "");
  for (const std::string& entry : entries) {
    out.append(is_json && &entry != entries.data() ? "," : "").append(is_json ? "\n  " : "\n").append(entry);
    if (out.size() >= printed_at_once_bytes) console.print(std::exchange(out, {}));
  }
  console.print(out + (is_json ? "\n}\n" : "\n"));
  console.note(
      fmt::format("exported {} at revision {}, from {}", count_of(entries.size(), "key"), past.revision, past.origin));
  if (!leased.empty()) console.say("  Left out " + format_left(leased, "with a lease", SIZE_MAX));
  return CliExit::ok;
}

int import_keys(const Line& line) {
  const std::string path = line.words.front();
  Line selecting = line;
  selecting.words.erase(selecting.words.begin());
  const bool deletes = line.is_on("--delete-missing");
  const undo::Selection selection = read_selection(selecting, deletes ? Unselected::wrong_line : Unselected::all_keys);
  if (path == "-" && !line.is_on("--yes") && !line.is_on("--dry-run"))
    throw WrongLine{"the file comes from standard input, so no answer can: add --yes or --dry-run"};
  Console console;
  PlanRun run(line, console);
  undo::Pairs pairs = read_imported(path, console);
  undo::Coverage coverage(selection);
  const std::size_t unselected = std::erase_if(pairs, [&](const auto& pair) { return !coverage.see(pair.first); });
  // Refuse the import if no key in the file matches the key patterns on the command line. With --delete-missing, such
  // an import would delete every matching key from the cluster.
  if (pairs.empty()) throw undo::Refusal(path + " holds no selected key. A prefix ends with /, or needs --prefix");
  undo::Cluster cluster(connect(line), pairs.begin()->first, console.observer());
  const auto present = cluster.state_at(0);

  std::vector<undo::Difference> keys;
  for (const auto& [key, value] : pairs) keys.push_back({key, {}, undo::Side::of(1, value)});
  present->list({deletes ? selection.included : std::vector<undo::Pattern>()}, [&](std::string_view key, kv::RecordId) {
    if (coverage.see(key) && !pairs.contains(std::string(key))) keys.push_back({std::string(key), {}, {}});
  });
  std::ranges::sort(keys, {}, &undo::Difference::key);
  read_sides(*present, keys, &undo::Difference::from);
  const undo::SaveValue save = run.begin_draft();
  for (undo::Difference& one : keys) {
    if (one.to.exists() && !one.from.holds(one.to)) one.to.saved_at = save(pairs.at(one.key));
  }
  undo::Plan plan = plan_of(std::move(keys), *present, {.reverts_changed = true, .deletes_added = true}, save);
  plan.unmatched = coverage.unmatched();
  const std::string remarks =
      unselected == 0 ? "" : "  Leave " + count_of(unselected, "key") + " of the file outside the selection\n";
  return run.run(cluster, std::move(plan), {Purpose::import, "Import " + path, cluster.revision(), remarks});
}

}  // namespace whitewater::cli
