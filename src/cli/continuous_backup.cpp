#include <fmt/format.h>

#include <future>

#include "backup/backup_folder.hpp"
#include "cli/backup_commands.hpp"
#include "cli/increment_source.hpp"
#include "cli/long_work.hpp"
#include "cli/snapshot_download.hpp"

namespace whitewater::cli {
namespace {

using backup::BackupFile;
using backup::Cursor;
using base::ExitCode;
using base::FatalError;

// The precision of `restore --time`.
constexpr auto increment_interval = std::chrono::milliseconds(250);
constexpr auto disk_retry_pause = std::chrono::seconds(5);
constexpr auto full_retry_pause = std::chrono::seconds(5);
constexpr auto repeat_line_after = std::chrono::minutes(1);
constexpr auto expiry_interval = std::chrono::minutes(1);

void tell(const char* level, const std::string& text) {
  std::fputs(fmt::format("{} {} {}\n", backup::format_time(time_of_day()), level, text).c_str(), stderr);
}

void only_check_not_stopped(const char*, std::uint64_t, std::uint64_t) { check_not_stopped(); }

// Reads it back from the disk as a restore would, and returns the state that it holds.
Cursor verify_snapshot(const std::string& path, base::ClusterId cluster) {
  const backup::SnapshotFile file(backup::InputFile::open(path), backup::Digest::required, only_check_not_stopped);
  (void)file.tables();
  const kv::Revision revision = file.read([](kv::RecordId, const kv::RecordView&) { check_not_stopped(); });
  return Cursor::after(cluster, revision, file.applied_index());
}

BackupFile take_snapshot(const client::Target& client, const backup::BackupFolder& folder) {
  std::optional<backup::OutputFile> part;
  const SnapshotSink sink{[&] { return part.emplace(folder.part_path()), true; },
                          [&](std::string_view bytes) { part->append(bytes); }};
  const Downloaded done = download_snapshot(client, sink, only_check_not_stopped);
  part->sync();
  const BackupFile full{BackupFile::Kind::full, done.time, verify_snapshot(part->path(), done.cluster)};
  part->rename(folder.path_of(full));
  tell("info", fmt::format("saved and verified {} ({})", full.name(), describe_size(done.size_bytes)));
  return full;
}

class ContinuousBackup {
 public:
  explicit ContinuousBackup(const BackupCommand& command)
      : command_(command), folder_(command.path), source_(command.client) {}
  ~ContinuousBackup() { work_stop().request(); }
  ContinuousBackup(const ContinuousBackup&) = delete;
  ContinuousBackup& operator=(const ContinuousBackup&) = delete;

  void run();

 private:
  void resume();
  // True when more waits.
  bool follow();
  bool take(const std::string& encoded, Clock::time_point asked_at);
  void tend_snapshots();
  void tend_files();
  void on_trouble(const FatalError& error);

  const BackupCommand& command_;
  backup::BackupFolder folder_;
  IncrementSource source_;
  Cursor cursor_;
  Cursor unbroken_from_;                            // the increments have no gap from here to the cursor
  std::optional<BackupFile> base_;                  // a verified snapshot that they continue
  std::optional<Clock::time_point> up_to_date_at_;  // the increments hold everything from before
  backup::Time followed_since_ = time_of_day();     // since the start, or the last gap
  bool has_been_served_ = false;
  std::future<BackupFile> snapshot_;  // being taken or verified
  Clock::time_point next_snapshot_try_;
  Clock::time_point next_expiry_;
  std::optional<Clock::time_point> troubled_at_;  // of the last line about it
};

// Goes on where the folder ends.
void ContinuousBackup::resume() {
  unbroken_from_ = cursor_ = folder_.recover();
  up_to_date_at_.reset();
  const backup::Catalog catalog = folder_.catalog();
  const std::vector<BackupFile> fulls = catalog.fulls(cursor_.cluster);
  const std::optional<BackupFile> verified = std::exchange(base_, std::nullopt);
  if (fulls.empty()) return;
  const BackupFile& full = fulls.back();
  const backup::Reach reach = reach_of(folder_.directory(), catalog, full, {});
  if (!reach.obstacle.empty()) return tell("warn", "gap: " + reach.obstacle + ". A new full snapshot follows");
  unbroken_from_ = full.at;
  if (!cursor_.covers(full.at)) cursor_ = reach.end;
  if (verified == full) base_ = full;
  if (base_ || snapshot_.valid()) return;
  snapshot_ = std::async(std::launch::async, [full, path = folder_.path_of(full)] {
    if (verify_snapshot(path, full.at.cluster) != full.at)
      throw FatalError(ExitCode::corrupt, path + " is another snapshot than its name says");
    return full;
  });
}

bool ContinuousBackup::follow() {
  const auto asked_at = Clock::now();
  backup::Question question{cursor_, std::nullopt};
  if (base_ && up_to_date_at_)
    question.verified_age = std::chrono::ceil<std::chrono::milliseconds>(asked_at - *up_to_date_at_);
  const IncrementSource::Answer answer = source_.ask(question);
  if (const auto* failure = std::get_if<IncrementSource::Failure>(&answer)) {
    throw FatalError(failure->is_refusal ? ExitCode::corrupt : ExitCode::network, failure->text);
  }
  has_been_served_ = true;
  const auto* gap = std::get_if<backup::Gap>(&answer);
  if (gap == nullptr) return take(std::get<std::string>(answer), asked_at);
  tell(
      "warn",
      fmt::format("gap after revision {}: {}. A new full snapshot follows; the revisions in between cannot be restored",
                  cursor_.revision(), gap->reason));
  folder_.close();
  cursor_ = {};
  base_.reset();
  up_to_date_at_.reset();
  return true;
}

bool ContinuousBackup::take(const std::string& encoded, Clock::time_point asked_at) {
  const auto increment = backup::decode_increment(encoded);
  const bool is_first = cursor_ == Cursor();
  if (!increment || (!is_first && increment->from != cursor_)) {
    throw FatalError(ExitCode::network, "the answer is no increment that this version knows");
  }
  if (is_first) {
    // It may have been founded empty where a restore was meant.
    if (increment->to.revision() == 1 && !folder_.catalog().clusters().empty() &&
        folder_.catalog().fulls(increment->to.cluster).empty()) {
      throw FatalError(
          ExitCode::network,
          "the cluster is new and holds no key, and the folder holds the backup of another one; it is left as it is until a key is written");
    }
    unbroken_from_ = increment->from;
    followed_since_ = time_of_day();
    tell("info", fmt::format("following cluster {} from revision {}", base::to_hex(increment->to.cluster),
                             increment->to.revision()));
  }
  if (is_first || increment->to != cursor_) folder_.append(time_of_day(), *increment, encoded);
  cursor_ = increment->to;
  if (!increment->has_more) up_to_date_at_ = asked_at;
  if (std::exchange(troubled_at_, std::nullopt))
    tell("info", fmt::format("going on at revision {}", cursor_.revision()));
  return increment->has_more;
}

void ContinuousBackup::tend_snapshots() {
  if (snapshot_.valid() && snapshot_.wait_for(std::chrono::seconds(0)) == std::future_status::ready) {
    try {
      const BackupFile full = snapshot_.get();
      // A gap may have come meanwhile, or a member without a leader may have served an older state.
      if (cursor_ != Cursor() && full.at.covers(unbroken_from_)) base_ = full;
      if (base_ != full && full.time >= followed_since_) next_snapshot_try_ = Clock::now() + full_retry_pause;
      next_expiry_ = {};
    } catch (const FatalError& error) {
      if (command_.is_once && error.code() != ExitCode::corrupt) throw;
      if (!is_stopped()) tell("error", std::string("no full snapshot: ") + error.what());
      next_snapshot_try_ = Clock::now() + full_retry_pause;
    }
  }
  const bool is_due = !base_ || time_of_day() - base_->time >= command_.full_every;
  if (!is_due || snapshot_.valid() || cursor_ == Cursor() || Clock::now() < next_snapshot_try_) return;
  snapshot_ = std::async(std::launch::async, take_snapshot, std::cref(command_.client), std::cref(folder_));
}

void ContinuousBackup::tend_files() {
  folder_.maybe_close(time_of_day());
  if (!base_ || Clock::now() < next_expiry_) return;
  next_expiry_ = Clock::now() + expiry_interval;
  const std::size_t deleted = folder_.delete_expired(cursor_.cluster, time_of_day() - command_.keep);
  if (deleted != 0) tell("info", fmt::format("deleted {} files that --keep does not need", deleted));
}

void ContinuousBackup::on_trouble(const FatalError& error) {
  if (command_.is_once || (error.code() == ExitCode::corrupt && !has_been_served_)) throw error;
  if (!troubled_at_ || Clock::now() - *troubled_at_ >= repeat_line_after) {
    troubled_at_ = Clock::now();
    tell("error", std::string("the backup stands still: ") + error.what());
  }
}

void ContinuousBackup::run() {
  resume();
  if (cursor_ != Cursor()) tell("info", fmt::format("{} ends at revision {}", command_.path, cursor_.revision()));
  bool is_resumed = true;
  while (!is_stopped()) {
    bool has_more = false;
    try {
      if (!is_resumed) resume();
      is_resumed = true;
      tend_files();
      has_more = follow();
      tend_snapshots();
    } catch (const FatalError& error) {
      if (is_stopped()) break;
      on_trouble(error);
      is_resumed = error.code() == ExitCode::network || error.code() == ExitCode::corrupt;
    }
    if (command_.is_once && base_ && up_to_date_at_ && !snapshot_.valid()) {
      tend_files();
      break;
    }
    if (!has_more) pause_for(is_resumed ? increment_interval : disk_retry_pause);
  }
  if (is_resumed) folder_.close();
  tell("info", fmt::format("stopped at revision {}", std::max<kv::Revision>(cursor_.revision(), 0)));
}

}  // namespace

void run_continuous_backup(const BackupCommand& command) { ContinuousBackup(command).run(); }

}  // namespace whitewater::cli
