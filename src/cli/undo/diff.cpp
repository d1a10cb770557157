// `whitewater diff` lists the keys that differ between two revisions or times. It prints a unified diff for text
// values, and only the sizes for binary values.
#include <fmt/format.h>

#include <boost/json/serialize.hpp>

#include "base/utf8.hpp"
#include "cli/undo/commands.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "undo/difference.hpp"
#include "undo/unified_diff.hpp"

namespace whitewater::cli {
namespace {

using undo::Difference;
using undo::Side;

// `whitewater diff` holds at most about this many bytes of old and new values in memory. It prints a larger diff in
// several batches. If the values come from a backup, each batch reads that backup again.
constexpr std::size_t page_text_bytes = 64UL << 20;

bool is_of_texts(const Difference& one) {
  return (one.from.is_text || !one.from.exists()) && (one.to.is_text || !one.to.exists());
}

class DiffReport {
 public:
  DiffReport(const Line& line, const undo::Past& since, const undo::Past& until, Console& console)
      : since_(since),
        until_(until),
        console_(console),
        is_json_(line.output == Output::json),
        shows_values_(!line.is_on("--names-only")) {}

  void print(std::span<const Difference> keys) {
    if (is_json_) console_.print(fmt::format(R"({{"since":{},"until":{},"keys":[)", since_.revision, until_.revision));
    while (!keys.empty()) {
      std::size_t count = 0;
      for (std::size_t bytes = 0; count < keys.size() && bytes < page_text_bytes; ++count)
        bytes += is_shown(keys[count]) ? keys[count].from.value_bytes + keys[count].to.value_bytes : 0;
      print_page(keys.first(count));
      keys = keys.subspan(count);
    }
    const auto [added, changed, deleted] = counts_;
    console_.print(is_json_
                       ? fmt::format("],\"added\":{},\"changed\":{},\"deleted\":{}}}\n", added, changed, deleted)
                       : fmt::format("{} added, {} changed, {} deleted from revision {} to {}\n", with_commas(added),
                                     with_commas(changed), with_commas(deleted), since_.revision, until_.revision));
  }

 private:
  [[nodiscard]] bool is_shown(const Difference& one) const { return shows_values_ && is_of_texts(one); }

  [[nodiscard]] Words read_texts(const undo::State& state, std::span<const Difference> page,
                                 Side Difference::* side) const {
    std::vector<undo::State::Wanted> wanted;
    for (std::size_t i = 0; i < page.size(); ++i) {
      if (is_shown(page[i]) && (page[i].*side).exists()) wanted.push_back({page[i].key, (page[i].*side).id, i});
    }
    Words texts(page.size());
    state.read(std::move(wanted),
               [&](std::size_t i, kv::RecordId, const kv::RecordView& record) { texts[i] = record.value; });
    return texts;
  }

  void print_page(std::span<const Difference> page) {
    const Words before = read_texts(*since_.state, page, &Difference::from);
    const Words after = read_texts(*until_.state, page, &Difference::to);
    for (std::size_t i = 0; i < page.size(); ++i) {
      check_not_stopped();
      const bool is_first = counts_ == decltype(counts_){};
      ++counts_.at(static_cast<std::size_t>(page[i].kind()));
      console_.print(is_json_ ? (is_first ? "" : ",") + json_of(page[i], before[i], after[i])
                              : text_of(page[i], before[i], after[i]));
    }
  }

  [[nodiscard]] std::string text_of(const Difference& one, const std::string& before, const std::string& after) const {
    const std::string key = base::key_text(one.key);
    std::string sizes;
    for (const Side* side : {&one.from, &one.to}) {
      if (side->exists()) sizes += (sizes.empty() ? "" : " -> ") + with_commas(side->value_bytes) + " B";
    }
    const char* with_lease = one.from.lease != 0 || one.to.lease != 0 ? ", with a lease" : "";
    std::string text = fmt::format(
        "{:<7}  {}  ({}{}{})\n", name_of(one.kind()), key, is_of_texts(one) ? "" : "binary, ", sizes,
        one.kind() == undo::Kind::changed && one.from.lease != one.to.lease ? ", the lease has changed" : with_lease);
    if (!is_shown(one) || before == after) return text;
    const auto label = [&](const Side& side) {
      return side.exists() ? fmt::format("{}\trevision {}", key, side.id.main) : "/dev/null";
    };
    return text + fmt::format("--- {}\n+++ {}\n{}", label(one.from), label(one.to), undo::unified_diff(before, after));
  }

  [[nodiscard]] std::string json_of(const Difference& one, const std::string& before, const std::string& after) const {
    boost::json::object object = json_of_key(one.key);
    object["change"] = name_of(one.kind());
    const auto add_side = [&](const char* name, const Side& side, const std::string& text) {
      if (!side.exists()) return;
      boost::json::object fields{{"revision", side.id.main},
                                 {"bytes", side.value_bytes},
                                 {"leased", side.lease != 0},
                                 {"binary", !side.is_text}};
      if (is_shown(one)) fields["text"] = text;
      object[name] = std::move(fields);
    };
    add_side("before", one.from, before);
    add_side("after", one.to, after);
    return base::printable_json(serialize(object));
  }

  const undo::Past& since_;
  const undo::Past& until_;
  Console& console_;
  bool is_json_;
  bool shows_values_;
  std::array<std::uint64_t, undo::kind_count> counts_{};
};

// Returns the newer side of `whitewater diff`, which is the keys as of --until (`point`). Without --until, it is the
// live cluster's current state, even if --from names the backup of a different cluster. If the live cluster is
// unreachable, it is the last state in that backup.
undo::Past state_until(const UndoSession& session, const std::optional<undo::Point>& point) {
  undo::Cluster* cluster = session.cluster();
  if (point || cluster == nullptr) return session.sources().state_at(point.value_or(undo::EndOfBackup{}));
  return {cluster->state_at(cluster->revision()), cluster->revision(), "the cluster", undo::Lineage::same};
}

}  // namespace

int show_diff(const Line& line) {
  const undo::Selection selection = read_selection(line);
  const undo::Point since_point = read_point(line, "--since").value();
  const auto until_point = read_point(line, "--until");
  Console console;
  std::optional<UndoSession> session;
  undo::Past since;
  undo::Past until;
  undo::Differences found;
  despite_compaction([&] {
    session.emplace(line, selection, UndoSession::Needs::cluster_or_backup, console);
    since = session->sources().state_at(since_point);
    until = state_until(*session, until_point);
    if (until_point && until.revision < since.revision) throw WrongLine{"--until is before --since"};
    const auto note_text = [](const Difference&, Side& side, std::string_view value) {
      side.is_text = base::is_text(value);
    };
    // This is true if `since` and `until` were both read from the live cluster, or both from a backup.
    const bool is_one_source = (since.lineage == undo::Lineage::same) == (until.lineage == undo::Lineage::same);
    found =
        compare({*since.state, *until.state, is_one_source ? undo::Lineage::same : undo::Lineage::unknown, note_text},
                selection);
  });
  if (!found.unmatched.empty()) throw undo::Refusal(describe_unmatched(found.unmatched));
  DiffReport(line, since, until, console).print(found.keys);
  return CliExit::ok;
}

}  // namespace whitewater::cli
