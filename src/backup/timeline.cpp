#include "backup/timeline.hpp"

#include "backup/chain.hpp"

namespace whitewater::backup {
namespace {

constexpr std::size_t moments_max = 8;

// Finds how far a backup had got at the wall-clock time `wanted`. The caller passes the backup's batches of changes to
// on_increment() in revision order, and then calls finish().
class Timeline {
 public:
  Timeline(Time wanted, std::vector<BackupFile> fulls) : wanted_(wanted), fulls_(std::move(fulls)) {}

  void on_increment(const BackupFile& file, Time time, const Increment& increment) {
    for (; next_full_ < fulls_.size() && increment.to.covers(fulls_[next_full_].at); ++next_full_) {
      // This batch of changes reaches the revision of the next full snapshot, so that revision has two timestamps. Use
      // the earlier one. The batch may have arrived first, because a snapshot takes time to download.
      const BackupFile& full = fulls_[next_full_];
      const bool is_bridged = continues(increment.from);
      const bool came_first = full.time <= time && (!last_ || last_->time <= full.time);
      if (came_first || (!is_bridged && !full.at.covers(increment.from))) on_full(full, is_bridged);
    }
    const bool is_copy = continues(increment.to) && increment.from != last_->at;
    if (is_copy) return;
    const bool is_empty = increment.records.empty() && increment.table_changes.empty();
    step(file, {.at = increment.to, .time = time, .is_behind = increment.has_more}, continues(increment.from),
         is_empty);
  }
  void on_damage(std::string damage) {
    if (last_ && last_->obstacle.empty()) last_->obstacle = std::move(damage);
  }
  Moments finish() {
    for (; next_full_ < fulls_.size(); ++next_full_) on_full(fulls_[next_full_], continues(fulls_[next_full_].at));
    if (last_ && last_->time <= wanted_) add(*last_);
    return std::move(moments_);
  }

 private:
  [[nodiscard]] bool continues(const Cursor& from) const { return last_ && last_->at.covers(from); }
  void on_full(const BackupFile& full, bool is_bridged) {
    const bool is_same = last_ && last_->at == full.at;
    if (is_same || !continues(full.at)) step(full, {full.at, full.time}, is_bridged || is_same, is_same);
  }
  void step(const BackupFile& file, Moment next, bool is_bridged, bool is_empty) {
    if (last_ && last_->time > wanted_ && next.time <= wanted_) moments_.is_ambiguous = true;
    if (last_ && last_->time <= wanted_ && next.time > wanted_) {
      last_->next_time = next.time;
      last_->next_revision = next.at.revision();
      last_->is_quiet = is_bridged && is_empty;
      // Ignore a damaged file if other files contain the same changes.
      if (is_bridged) last_->obstacle.clear();
      if (!is_bridged) on_damage("changes are missing before " + file.name());
      add(*last_);
    }
    last_ = std::move(next);
  }
  void add(const Moment& moment) {
    if (moments_.found.size() < moments_max) moments_.found.push_back(moment);
  }

  Time wanted_;
  std::vector<BackupFile> fulls_;
  std::size_t next_full_ = 0;
  std::optional<Moment> last_;
  Moments moments_;
};

}  // namespace

Moments moments_at(const InputFolder& folder, const Catalog& catalog, base::ClusterId cluster, Time time,
                   const Progress& progress) {
  std::uint64_t done_bytes = 0;
  Timeline timeline(time, catalog.fulls(cluster));
  for (const BackupFile& file : catalog.files()) {
    if (file.at.cluster != cluster || file.kind == BackupFile::Kind::full) continue;
    timeline.on_damage(read_changes(folder, file, [&](Time received, const Increment& increment) {
      timeline.on_increment(file, received, increment);
      for (const kv::RecordWrite& record : increment.records) done_bytes += record.bytes.size();
      progress("looking for the time", done_bytes, 0);
      return true;
    }));
  }
  return timeline.finish();
}

}  // namespace whitewater::backup
