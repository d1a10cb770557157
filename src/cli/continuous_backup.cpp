#include <fmt/format.h>

#include <algorithm>

#include "backup/backup_folder.hpp"
#include "cli/backup_commands.hpp"
#include "cli/increment_source.hpp"
#include "cli/long_work.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/snapshot_keeper.hpp"

namespace whitewater::cli {
namespace {

using backup::Cursor;
using base::ExitCode;
using base::FatalError;

// The time between two requests for new changes. It determines the precision of `restore --time`.
constexpr auto increment_interval = std::chrono::milliseconds(250);
constexpr auto disk_retry_pause = std::chrono::seconds(5);
constexpr auto repeat_line_after = std::chrono::minutes(1);
// If the cluster has no changes for longer than this, the backup records an empty increment. That lets a restore tell
// an idle cluster from a backup that was not running.
constexpr auto unnoted_quiet_max = std::chrono::seconds(1);
constexpr auto look_interval = std::chrono::seconds(1);
// The interval between two checks of the backup folder is at least this multiple of the time that a check takes. A
// folder with many files on a slow volume is thus checked less often.
constexpr int look_pause_factor = 20;
constexpr auto clock_jump_min = std::chrono::seconds(5);

class ContinuousBackup {
 public:
  explicit ContinuousBackup(const BackupCommand& command)
      : command_(command), folder_(command.path), source_(command.client), keeper_(command, folder_) {}
  ~ContinuousBackup() { work_stop().request(); }
  ContinuousBackup(const ContinuousBackup&) = delete;
  ContinuousBackup& operator=(const ContinuousBackup&) = delete;

  void run();

 private:
  enum class Need : std::uint8_t { nothing, recover, reopen };

  void resume();
  // turn(), follow() and take() return true if more changes are ready to be fetched right away.
  bool turn();
  bool follow();
  bool take(const std::string& encoded, Clock::time_point asked_at, backup::Time asked_time);
  void prepare_chain(const Cursor& first);
  void note_quiet();
  void look_at_folder();
  void look_at_clock();
  [[nodiscard]] bool is_done() const;
  void on_interference(const backup::Interference& what);
  void on_trouble(const FatalError& error);

  const BackupCommand& command_;
  backup::BackupFolder folder_;
  IncrementSource source_;
  SnapshotKeeper keeper_;
  Need need_ = Need::reopen;
  Cursor cursor_;
  Cursor before_gap_;
  std::optional<Clock::time_point> up_to_date_at_;  // The backup contains every change that was made before this time.
  // The latest time up to which the backup is known to be restorable: it contains every earlier change, and its files
  // were found intact afterwards.
  std::optional<Clock::time_point> verified_at_;
  Clock::time_point appended_at_;
  // The last time at which a poll found no new changes in the cluster. It is reset once it has been written to the
  // backup.
  std::optional<backup::Time> quiet_until_;
  Clock::time_point next_look_;
  Clock::time_point next_write_;
  std::chrono::nanoseconds clock_offset_ = time_of_day().time_since_epoch() - Clock::now().time_since_epoch();
  bool has_been_served_ = false;
  // When the current error was last logged. Empty while there is no error.
  std::optional<Clock::time_point> troubled_at_;
};

// Recovers the backup folder, and continues the backup after the last change that the folder contains.
void ContinuousBackup::resume() {
  if (need_ == Need::reopen) folder_.reopen();
  const Cursor end = folder_.recover();
  if (need_ == Need::reopen) keeper_.on_reopened(end);
  // `cursor_` is the position of the last change that this process appended successfully. If the backup files no longer
  // reach that position, changes were lost and the backup must be verified again.
  if (!end.covers(cursor_)) keeper_.on_new_chain(end);
  cursor_ = end;
  up_to_date_at_.reset();
  quiet_until_.reset();
  need_ = Need::nothing;
}

bool ContinuousBackup::follow() {
  const auto asked_at = Clock::now();
  const backup::Time asked_time = time_of_day();
  backup::Question question{cursor_, std::nullopt};
  if (verified_at_) question.verified_age = std::chrono::ceil<std::chrono::milliseconds>(asked_at - *verified_at_);
  const IncrementSource::Answer answer = source_.ask(question);
  if (const auto* failure = std::get_if<IncrementSource::Failure>(&answer)) {
    note_quiet();
    throw FatalError(failure->is_refusal ? ExitCode::corrupt : ExitCode::network, failure->text);
  }
  has_been_served_ = true;
  const auto* gap = std::get_if<backup::Gap>(&answer);
  if (gap == nullptr) return take(std::get<std::string>(answer), asked_at, asked_time);
  log_backup(
      base::LogLevel::warn,
      fmt::format("gap after revision {}: {}. A new full snapshot follows; the revisions in between cannot be restored",
                  cursor_.revision(), gap->reason));
  note_quiet();
  folder_.close();
  before_gap_ = std::exchange(cursor_, {});
  keeper_.on_new_chain(cursor_);
  up_to_date_at_.reset();
  return true;
}

bool ContinuousBackup::take(const std::string& encoded, Clock::time_point asked_at, backup::Time asked_time) {
  const auto increment = backup::decode_increment(encoded);
  const bool is_first = cursor_ == Cursor();
  if (!increment || (!is_first && increment->from != cursor_)) {
    throw FatalError(ExitCode::network, "the answer is no increment that this version knows");
  }
  if (is_first) prepare_chain(increment->to);
  if (is_first || increment->to != cursor_) {
    note_quiet();
    folder_.append(time_of_day(), *increment, encoded);
    appended_at_ = Clock::now();
  } else if (asked_at - appended_at_ > unnoted_quiet_max) {
    quiet_until_ = asked_time;
  }
  cursor_ = increment->to;
  if (is_first) {
    keeper_.on_new_chain(increment->from);
    log_backup(base::LogLevel::info,
               fmt::format("following cluster {} from revision {}", base::to_hex(cursor_.cluster), cursor_.revision()));
  }
  if (!increment->has_more) up_to_date_at_ = asked_at;
  if (std::exchange(troubled_at_, std::nullopt))
    log_backup(base::LogLevel::info, fmt::format("going on at revision {}", cursor_.revision()));
  return increment->has_more;
}

void ContinuousBackup::prepare_chain(const Cursor& first) {
  // Refuse to back up a new, empty cluster into a folder that holds the backup of another cluster. The new cluster may
  // have been bootstrapped empty by mistake, when a restore was intended.
  const std::vector<base::ClusterId> known = folder_.catalog().clusters();
  if (first.revision() == 1 && !known.empty() && std::ranges::count(known, first.cluster) == 0) {
    throw FatalError(
        ExitCode::network,
        "the cluster is new and holds no key, and the folder holds the backup of another one; it is left as it is until a key is written");
  }
  const Cursor end = std::exchange(before_gap_, {});
  if (first.cluster != end.cluster || first.covers(end)) return;
  // The cluster's revision went backwards, so its disks were replaced by older copies. Move the existing backup aside,
  // or a restore would mix two different histories that use the same revisions.
  log_backup(base::LogLevel::warn,
             fmt::format("the cluster has gone back from revision {} to {}. Its backup so far is now in {}, "
                         "which can be restored and is never deleted",
                         end.revision(), first.revision(), folder_.set_aside(end)));
  keeper_.on_reopened({});
}

void ContinuousBackup::note_quiet() {
  if (const auto time = std::exchange(quiet_until_, std::nullopt))
    folder_.append(*time, {cursor_, cursor_, -1, false, {}, {}}, backup::empty_increment(cursor_));
}

void ContinuousBackup::look_at_folder() {
  const auto began = Clock::now();
  if (began < next_look_ && !command_.is_once) return;
  folder_.check_untouched();
  if (keeper_.is_restorable() && up_to_date_at_) verified_at_ = up_to_date_at_;
  next_look_ = began + std::max<Clock::duration>(look_interval, (Clock::now() - began) * look_pause_factor);
}

void ContinuousBackup::look_at_clock() {
  const std::chrono::nanoseconds offset = time_of_day().time_since_epoch() - Clock::now().time_since_epoch();
  const auto jump = std::chrono::round<std::chrono::seconds>(offset - std::exchange(clock_offset_, offset));
  if (std::chrono::abs(jump) < clock_jump_min) return;
  log_backup(base::LogLevel::warn,
             fmt::format("the clock has jumped by {:+} s at revision {}. The backup goes on; restore the times "
                         "in between by --revision",
                         jump.count(), std::max<kv::Revision>(cursor_.revision(), 0)));
}

bool ContinuousBackup::turn() {
  look_at_clock();
  const bool may_write = Clock::now() >= next_write_;
  if (need_ != Need::nothing && may_write) resume();
  if (need_ == Need::reopen) return false;
  // Let `keeper_` take full snapshots and delete expired backup files. Do this first, and even after a failed write,
  // because deleting files may free the disk space for the next write.
  keeper_.tend(cursor_);
  if (need_ != Need::nothing) return false;
  look_at_folder();
  if (is_done()) return false;
  folder_.maybe_close(time_of_day());
  return follow();
}

bool ContinuousBackup::is_done() const {
  return command_.is_once && verified_at_ && keeper_.is_restorable() && !keeper_.is_busy();
}

void ContinuousBackup::on_interference(const backup::Interference& what) {
  log_backup(base::LogLevel::warn,
             std::string(what.what()) + ", and not by this backup. It is not verified until it has been read again");
  need_ = Need::reopen;
  verified_at_.reset();
}

void ContinuousBackup::on_trouble(const FatalError& error) {
  const bool is_of_folder = error.code() != ExitCode::network && error.code() != ExitCode::corrupt;
  if (is_of_folder) {
    need_ = std::max(need_, Need::recover);
    keeper_.on_write_failed();
    next_write_ = Clock::now() + disk_retry_pause;
  }
  const bool may_get_room = is_of_folder && need_ != Need::reopen && keeper_.may_make_room();
  if ((command_.is_once && !may_get_room) || (error.code() == ExitCode::corrupt && !has_been_served_)) throw error;
  if (!troubled_at_ || Clock::now() - *troubled_at_ >= repeat_line_after) {
    troubled_at_ = Clock::now();
    log_backup(base::LogLevel::error, std::string("the backup stands still: ") + error.what());
  }
}

void ContinuousBackup::run() {
  resume();
  if (cursor_ != Cursor())
    log_backup(base::LogLevel::info, fmt::format("{} ends at revision {}", command_.path, cursor_.revision()));
  while (!is_stopped()) {
    bool has_more = false;
    try {
      has_more = turn();
    } catch (const backup::Interference& what) {
      on_interference(what);
    } catch (const FatalError& error) {
      if (is_stopped()) break;
      on_trouble(error);
    }
    if (is_done()) break;
    if (!has_more) pause_for(increment_interval);
  }
  if (need_ == Need::nothing) {
    note_quiet();
    folder_.close();
  }
  log_backup(base::LogLevel::info,
             fmt::format("stopped at revision {}", std::max<kv::Revision>(cursor_.revision(), 0)));
  if (command_.is_once && !is_done()) check_not_stopped();
}

}  // namespace

void run_continuous_backup(const BackupCommand& command) { ContinuousBackup(command).run(); }

}  // namespace whitewater::cli
