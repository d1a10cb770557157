#include "undo/backup_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>

#include "backup/chain.hpp"
#include "backup/timeline.hpp"

namespace whitewater::undo {
namespace {

using backup::BackupFile;
using backup::format_time;

constexpr std::size_t last_changes_max = 32;

kv::Revision read_records(const backup::History& history, const Observer& observer, const char* step,
                          const backup::History::Visit& visit) {
  std::uint64_t done_bytes = 0;
  return history.read([&](kv::RecordId id, const kv::RecordView& record) {
    visit(id, record);
    observer.on_bytes(step, done_bytes += record.key.size() + record.value.size(), history.size_bytes());
  });
}

// The state of the keys at one revision of a backup. A backup is ordered by revision and not by key, so each list() or
// read() scans all of it.
class BackupState final : public State {
 public:
  BackupState(std::shared_ptr<const backup::History> history, kv::Revision revision, const Observer& observer,
              std::optional<backup::Time> received_at = std::nullopt)
      : history_(std::move(history)), revision_(revision), observer_(observer), received_at_(received_at) {}

  [[nodiscard]] std::optional<backup::Time> received_at() const override { return received_at_; }

  void list(const Selection& selection, const VisitKey& visit) const override {
    read_records(*history_, observer_, "looking for the keys", [&](kv::RecordId id, const kv::RecordView& record) {
      if (id.main > revision_ || !selection.matches(record.key)) return;
      visit(record.key, record.tombstone ? kv::RecordId() : id);
    });
  }

  void read(std::vector<Wanted> wanted, const Visit& visit) const override {
    if (!wanted.empty() && wanted.front().id.main == 0) look_up(wanted);
    if (wanted.empty()) return;
    std::ranges::sort(wanted, {}, &Wanted::id);
    auto next = wanted.begin();
    read_records(*history_, observer_, "reading their values", [&](kv::RecordId id, const kv::RecordView& record) {
      if (next != wanted.end() && next->id == id && next->key == record.key) visit((next++)->tag, id, record);
    });
    // Fail if a record that an earlier scan of the backup found is now missing. Otherwise its key would appear not to
    // have existed at `revision_`, and `whitewater undo` would delete it from the cluster.
    if (next != wanted.end())
      throw base::FatalError(base::ExitCode::corrupt, history_->name() + " has changed while it was read: try again");
  }

 private:
  // Scans the backup for the record id of each key in `wanted`, for callers that know only the keys. Removes from
  // `wanted` the keys that do not exist at `revision_`.
  void look_up(std::vector<Wanted>& wanted) const {
    boost::unordered_flat_map<std::string_view, Wanted*> by_key;
    for (Wanted& one : wanted) by_key[one.key] = &one;
    list({{Pattern({""}, true)}}, [&](std::string_view key, kv::RecordId id) {
      if (const auto found = by_key.find(key); found != by_key.end()) found->second->id = id;
    });
    std::erase_if(wanted, [](const Wanted& one) { return one.id.main == 0; });
  }

  std::shared_ptr<const backup::History> history_;
  kv::Revision revision_;
  const Observer& observer_;
  std::optional<backup::Time> received_at_;
};

// Calls `visit` for each change in the snapshot `file` whose revision is within `span`. The start of `span` may be
// missing from the snapshot because of compaction, and `fill` is then called first for that part. Returns the rest of
// `span`, which the caller must read elsewhere.
Span read_snapshot(const backup::SnapshotFile& file, kv::Revision revision, Span span, const Observer& observer,
                   const VisitChange& visit, const FillSpan& fill) {
  const Span held{std::max(span.after, file.compacted()), std::min(span.until, revision)};
  if (held.is_empty()) return span;
  if (held.after > span.after) fill({span.after, held.after});
  read_records(file, observer, "reading a snapshot's history", [&](kv::RecordId id, const kv::RecordView& record) {
    if (held.holds(id.main)) visit(Change::of(id.main, record));
  });
  return {held.until, span.until};
}

class FileSource final : public BackupSource {
 public:
  FileSource(std::shared_ptr<backup::SnapshotFile> file, const Observer& observer)
      : file_(std::move(file)),
        observer_(observer),
        end_(read_records(*file_, observer, "checking the keys",
                          [this](kv::RecordId id, const kv::RecordView& record) { keep_as_last(id, record); })) {}

  [[nodiscard]] const std::string& name() const override { return file_->name(); }
  [[nodiscard]] kv::Revision end() const override { return end_; }
  [[nodiscard]] Dated revision_at(backup::Time, std::optional<kv::Revision>) const override {
    throw base::FatalError(base::ExitCode::usage, fmt::format("a time needs the folder of `whitewater backup`. {} {}",
                                                              name(), describe_reach()));
  }
  [[nodiscard]] std::unique_ptr<State> state_at(kv::Revision revision) const override {
    if (revision < file_->compacted() || revision > end_) {
      throw base::FatalError(base::ExitCode::corrupt,
                             fmt::format("{} lacks revision {}. It {}", name(), revision, describe_reach()));
    }
    return std::make_unique<BackupState>(file_, revision, observer_);
  }
  void read_increments(Span span, const VisitChange&, const FillSpan& fill) const override { fill(span); }
  void read_snapshots(Span span, const VisitChange& visit, const FillSpan& fill) const override {
    const Span rest = read_snapshot(*file_, end_, span, observer_, visit, fill);
    if (!rest.is_empty()) fill(rest);
  }

 private:
  [[nodiscard]] std::string describe_reach() const {
    return fmt::format("holds the revisions {} to {}; the point `end` is the last one",
                       std::max<kv::Revision>(file_->compacted(), 1), end_);
  }

  std::shared_ptr<backup::SnapshotFile> file_;
  const Observer& observer_;
  kv::Revision end_;
};

class FolderSource final : public BackupSource {
 public:
  FolderSource(std::unique_ptr<backup::InputFolder> folder, base::ClusterId cluster, const Observer& observer)
      : folder_(std::move(folder)),
        catalog_(folder_->list()),
        cluster_(cluster),
        fulls_(catalog_.fulls(cluster)),
        observer_(observer) {
    for (const BackupFile& file : catalog_.files()) {
      if (file.at.cluster != cluster) continue;
      if (file.kind != BackupFile::Kind::full) changes_.push_back(file);
      end_ = std::max(end_, file.at.revision());
    }
    for (auto file = changes_.rbegin(); file != changes_.rend() && last_changes().empty(); ++file) {
      kv::Revision whole = 0;
      (void)read_changes(*folder_, *file, [&](backup::Time, const backup::Increment& increment) {
        whole = increment.to.revision();
        for (const auto& [id, bytes] : increment.records) {
          if (const auto record = kv::decode_record(bytes)) keep_as_last(id, *record);
        }
        return true;
      });
      std::erase_if(last_changes_, [&](const KeptChange& kept) { return kept.get().revision > whole; });
      end_ = std::max(end_, whole);
    }
  }

  [[nodiscard]] const std::string& name() const override { return folder_->name(); }
  [[nodiscard]] kv::Revision end() const override { return end_; }
  [[nodiscard]] Dated revision_at(backup::Time time, std::optional<kv::Revision> present) const override;
  [[nodiscard]] std::unique_ptr<State> state_at(kv::Revision revision) const override;
  void read_increments(Span span, const VisitChange& visit, const FillSpan& fill) const override;
  void read_snapshots(Span span, const VisitChange& visit, const FillSpan& fill) const override;

 private:
  // Opens a full snapshot. If it is damaged, reports that to the observer and returns null.
  [[nodiscard]] std::unique_ptr<backup::SnapshotFile> open(const BackupFile& full) const {
    try {
      return open_full(*folder_, full, observer_.on_bytes);
    } catch (const backup::UnusableSnapshot& error) {
      observer_.on_note(error.what());
      return nullptr;
    }
  }
  [[nodiscard]] auto first_full_after(kv::Revision revision) const {
    return std::ranges::find_if(fulls_, [&](const BackupFile& full) { return full.at.revision() > revision; });
  }

  std::unique_ptr<backup::InputFolder> folder_;
  backup::Catalog catalog_;
  base::ClusterId cluster_;
  std::vector<BackupFile> fulls_;
  std::vector<BackupFile> changes_;
  const Observer& observer_;
  kv::Revision end_ = 1;
};

Dated FolderSource::revision_at(backup::Time time, std::optional<kv::Revision> present) const {
  const backup::Moments moments = moments_at(*folder_, catalog_, cluster_, time, observer_.on_bytes);
  if (moments.found.empty()) {
    const BackupFile& first = catalog_.first(cluster_);
    return {1, fmt::format("{} begins later, with revision {} at {}", name(), first.at.revision(),
                           format_time(first.time))};
  }
  const backup::Moment& moment = moments.found.front();
  const kv::Revision revision = moment.at.revision();
  if (moments.is_ambiguous) {
    return {revision, fmt::format("the clock of the backup has gone back across that time, which may mean revision {} "
                                  "or a later one",
                                  revision)};
  }
  if (moment.is_behind)
    return {revision, fmt::format("{} was still catching up at that time, at revision {}", name(), revision)};
  // `revision` is certainly right for `time` if the cluster had no writes afterwards. That is the case if the next
  // incremental backup has the same revision. If there is no next one, compare with the live cluster's current revision
  // instead.
  const bool is_unchanged = revision == (moment.next_time ? moment.next_revision : present.value_or(0));
  // Check that the next incremental backup followed without an outage. A change is stamped with the time at which the
  // backup receives it. After an outage, changes from before `time` would have a later stamp, and `revision` would
  // wrongly exclude them.
  const bool has_kept_up = moment.next_time && moment.is_current_at(*moment.next_time);
  if (is_unchanged || moment.time == time || (moment.obstacle.empty() && has_kept_up)) return {revision};
  const std::string next =
      moment.next_time ? fmt::format("and revision {} at {}", moment.next_revision, format_time(*moment.next_time))
                       : "and nothing since";
  return {revision, fmt::format("{} has a gap at that time: it received revision {} at {}, {}", name(), revision,
                                format_time(moment.time), next)};
}

std::unique_ptr<State> FolderSource::state_at(kv::Revision revision) const {
  const auto later = first_full_after(revision);
  std::string nearest;
  for (auto full = std::reverse_iterator(later); full != fulls_.rend(); ++full) {
    const backup::Reach reach = reach_of(*folder_, catalog_, *full, {revision});
    if (reach.end.revision() < revision) {
      nearest = fmt::format(". It leads only to revision {} of {}{}{}", reach.end.revision(), format_time(reach.time),
                            reach.obstacle.empty() ? "" : ": ", reach.obstacle);
      break;
    }
    auto snapshot = open(*full);
    if (!snapshot) continue;
    return std::make_unique<BackupState>(
        std::make_shared<backup::Chain>(*folder_, catalog_, *full, std::move(snapshot), reach), revision, observer_,
        reach.time);
  }
  // `revision` cannot be rebuilt from an older snapshot and the incremental backups after it. But the next newer
  // snapshot may still have it in its uncompacted history.
  if (auto snapshot = later == fulls_.end() ? nullptr : open(*later)) {
    if (snapshot->compacted() <= revision)
      return std::make_unique<BackupState>(std::move(snapshot), revision, observer_);
    nearest += fmt::format(". The next revision that it holds is {}", snapshot->compacted());
  }
  backup::refuse_folder(*folder_, fmt::format("has a gap at revision {}{}", revision,
                                              nearest.empty() ? ": no whole snapshot leads there" : nearest));
}

void FolderSource::read_increments(Span span, const VisitChange& visit, const FillSpan& fill) const {
  const kv::Revision last = std::min(span.until, end_);
  kv::RecordId done{span.after, kv::record_sub_meta};
  backup::Time current_at;  // The time at which the backup was last up to date.
  // A large revision can be split over several incremental backups, and the later ones may be missing. Its changes wait
  // here until all have been read, so that `visit` never sees only a part of a revision.
  std::vector<KeptChange> waiting;
  const auto on_increment = [&](backup::Time time, const backup::Increment& increment) {
    const bool is_late = time - current_at > backup::silence_max;
    if (!increment.has_more) current_at = time;
    if (const kv::Revision begin = std::min(increment.from.position.main, last); increment.from.position > done) {
      if (const kv::Revision whole = done.main - (waiting.empty() ? 0 : 1); begin > whole) fill({whole, begin});
      waiting.clear();
      done = {begin, kv::record_sub_meta};
    }
    for (const auto& [id, bytes] : increment.records) {
      if (id <= done || id.main > last) continue;
      const auto record = kv::decode_record(bytes);
      if (!record) backup::refuse_folder(*folder_, "holds a record that does not decode");
      const Change change = Change::of(id.main, *record, time, is_late);
      const bool is_whole = id.main <= increment.to.revision();
      if (is_whole) std::ranges::for_each(std::exchange(waiting, {}), visit, &KeptChange::get);
      is_whole ? visit(change) : (void)waiting.emplace_back(change);
    }
    done = std::max(done, std::min(increment.to.position, {last, kv::record_sub_meta}));
    return done < kv::RecordId{last, kv::record_sub_meta};
  };
  for (std::size_t i = 0; i < changes_.size() && done < kv::RecordId{last, kv::record_sub_meta}; ++i) {
    // Skip the incremental backup files that end before the first revision in `span`. The last such file is still read,
    // because it shows when the backup was last up to date.
    if (i + 2 < changes_.size() && changes_[i + 2].at.revision() < span.after) continue;
    observer_.on_count("reading the files of changes", i, changes_.size());
    if (const std::string damage = read_changes(*folder_, changes_[i], on_increment); !damage.empty())
      observer_.on_note(damage);
  }
  if (const Span rest{done.main - (waiting.empty() ? 0 : 1), span.until}; !rest.is_empty()) fill(rest);
}

void FolderSource::read_snapshots(Span span, const VisitChange& visit, const FillSpan& fill) const {
  for (auto full = first_full_after(span.after); full != fulls_.end() && !span.is_empty(); ++full) {
    const auto snapshot = open(*full);
    if (snapshot) span = read_snapshot(*snapshot, full->at.revision(), span, observer_, visit, fill);
    if (snapshot && full->at.revision() >= span.until) break;
  }
  if (!span.is_empty()) fill(span);
}

}  // namespace

void BackupSource::keep_as_last(kv::RecordId id, const kv::RecordView& record) {
  if (last_changes_.size() == last_changes_max) last_changes_.pop_front();
  last_changes_.emplace_back(Change::of(id.main, record));
}

std::unique_ptr<BackupSource> BackupSource::of_folder(std::unique_ptr<backup::InputFolder> folder,
                                                      base::ClusterId cluster, const Observer& observer) {
  return std::make_unique<FolderSource>(std::move(folder), cluster, observer);
}

std::unique_ptr<BackupSource> BackupSource::of_file(std::shared_ptr<backup::SnapshotFile> file,
                                                    const Observer& observer) {
  return std::make_unique<FileSource>(std::move(file), observer);
}

}  // namespace whitewater::undo
