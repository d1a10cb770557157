#include "cli/snapshot_keeper.hpp"

#include <fmt/format.h>

#include "base/journal.hpp"
#include "cli/long_work.hpp"
#include "cli/print.hpp"
#include "cli/snapshot_download.hpp"

namespace whitewater::cli {
namespace {

constexpr auto job_retry_pause = std::chrono::seconds(5);
constexpr auto expiry_interval = std::chrono::minutes(1);
// The backup is read back at least this often, because only reading detects silent corruption on the disk.
constexpr auto verify_interval_max = std::chrono::hours(1);
constexpr int verifications_between_fulls_min = 4;

void only_check_not_stopped(const char*, std::uint64_t, std::uint64_t) { check_not_stopped(); }

template <class Result>
bool has_ended(const std::future<Result>& job) {
  return job.valid() && job.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
}

}  // namespace

void log_backup(base::LogLevel level, const std::string& text) {
  const char* name = level == base::LogLevel::error ? "error" : level == base::LogLevel::warn ? "warn" : "info";
  base::print_to_stderr(level, fmt::format("{} {} {}\n", backup::format_time(time_of_day()), name, text));
}

void SnapshotKeeper::on_reopened(const backup::Cursor& end) {
  on_new_chain(end);
  verified_.reset();
  is_folder_same_ = false;
  verify_at_ = {};
}

void SnapshotKeeper::on_new_chain(const backup::Cursor& from) {
  unbroken_from_ = from;
  is_restorable_ = false;
  is_chain_same_ = false;
}

Clock::time_point SnapshotKeeper::next_verification() const {
  return Clock::now() + std::min<std::chrono::milliseconds>(verify_interval_max,
                                                            command_.full_every / verifications_between_fulls_min);
}

// Downloads a full snapshot into a temporary file and verifies it. Runs on the background thread.
SnapshotKeeper::Taken SnapshotKeeper::take_snapshot() const {
  std::unique_ptr<backup::OutputFile> part;
  const auto begin = [&] {
    part.reset();
    part = std::make_unique<backup::OutputFile>(folder_.part_path());
    return true;
  };
  const Downloaded done =
      download_snapshot(command_.client, Leader::required,
                        {begin, [&](std::string_view bytes) { part->append(bytes); }}, only_check_not_stopped);
  part->sync();
  const backup::Cursor at = verify_snapshot(part->path(), done.cluster, only_check_not_stopped);
  return {{backup::BackupFile::Kind::full, done.time, at}, std::move(part)};
}

void SnapshotKeeper::finish_taking() {
  try {
    const Taken taken = taking_.get();
    // Discard the snapshot if the backup folder was reopened during the download, because the file may be in a folder
    // that has since been replaced.
    if (!is_folder_same_) return;
    folder_.add_full(*taken.part, taken.full);
    log_backup(base::LogLevel::info,
               fmt::format("saved and verified {} ({})", taken.full.name(), describe_size(taken.part->size_bytes())));
    // A restore needs a snapshot and all later changes, but the backup has every change only from `unbroken_from_` on.
    // If the new snapshot is older than that, take another snapshot. This happens if a lagging member sent the
    // snapshot, or if the backup lost changes in the meantime.
    if (!taken.full.at.covers(unbroken_from_)) {
      if (is_chain_same_) retry_at_ = Clock::now() + job_retry_pause;
      return;
    }
    verified_ = taken.full;
    is_restorable_ = true;
    full_due_at_ = Clock::now() + command_.full_every;
    verify_at_ = next_verification();
    expire_at_ = {};
  } catch (const base::FatalError& error) {
    const bool is_of_disk = error.code() == base::ExitCode::disk;
    if (is_of_disk) on_write_failed();
    if (command_.is_once && error.code() != base::ExitCode::corrupt && !(is_of_disk && may_make_room_)) throw;
    if (!is_stopped()) log_backup(base::LogLevel::error, std::string("no full snapshot: ") + error.what());
    retry_at_ = Clock::now() + job_retry_pause;
  }
}

void SnapshotKeeper::finish_verifying() {
  FolderVerdict verdict;
  try {
    verdict = verifying_.get();
  } catch (const base::FatalError& error) {
    check_not_stopped();
    verdict.problems.emplace_back(error.what());
  }
  if (!is_folder_same_) return;
  verify_at_ = next_verification();
  verified_ = verdict.whole;
  if (!is_chain_same_) return;
  for (const std::string& problem : verdict.problems)
    log_backup(base::LogLevel::warn, problem + ". A new full snapshot follows");
  const bool was_restorable = std::exchange(is_restorable_, verdict.leads_to_end);
  if (!verdict.problems.empty()) full_due_at_ = {};
  if (!is_restorable_ || was_restorable) return;
  unbroken_from_ = verified_->at;
  log_backup(base::LogLevel::info, "verified " + verified_->name() + " and the changes after it");
  // If the snapshot's timestamp is in the future, its age is unknown, so a new snapshot is due.
  const auto age = time_of_day() - verified_->time;
  const bool is_due = !verdict.problems.empty() || age < std::chrono::seconds(0) || age >= command_.full_every;
  full_due_at_ = is_due ? Clock::time_point() : Clock::now() + (command_.full_every - age);
}

void SnapshotKeeper::expire(const backup::Cursor& cursor) {
  const bool is_pressed = std::exchange(is_short_of_room_, false);
  if (is_pressed) may_make_room_ = false;
  if (!verified_) return;
  expire_at_ = Clock::now() + expiry_interval;
  // A clock that jumps forward would make all snapshots look expired. So always keep as many snapshots as the backup
  // normally takes in one --keep period, regardless of their timestamps. If the volume is full, lower that minimum to
  // one snapshot, so that the backup can continue.
  const auto fulls_min = is_pressed ? 1 : static_cast<std::size_t>(command_.keep / command_.full_every) + 1;
  const std::size_t deleted =
      folder_.delete_expired({*verified_, cursor.cluster, time_of_day(), command_.keep, fulls_min});
  if (deleted == 0) return;
  may_make_room_ = true;
  log_backup(base::LogLevel::info, fmt::format("deleted {} files that --keep does not need", deleted));
}

void SnapshotKeeper::tend(const backup::Cursor& cursor) {
  if (has_ended(taking_)) finish_taking();
  if (has_ended(verifying_)) finish_verifying();
  if (is_busy()) return;
  const auto now = Clock::now();
  const bool wants_full = (!is_restorable_ || now >= full_due_at_) && cursor != backup::Cursor() && now >= retry_at_;
  const bool is_unread = verify_at_ == Clock::time_point();
  if (!is_unread && (wants_full || is_short_of_room_ || now >= expire_at_)) expire(cursor);
  is_folder_same_ = is_chain_same_ = true;
  if (wants_full && !is_unread) {
    taking_ = std::async(std::launch::async, &SnapshotKeeper::take_snapshot, this);
  } else if (now >= verify_at_) {
    verifying_ = std::async(std::launch::async, verify_folder, std::cref(folder_.directory()), folder_.catalog(),
                            cursor, only_check_not_stopped);
  }
}

}  // namespace whitewater::cli
