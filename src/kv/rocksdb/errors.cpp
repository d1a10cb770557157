#include "kv/rocksdb/errors.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <string_view>
#include <system_error>

#include "base/error.hpp"
#include "kv/damage.hpp"

namespace whitewater::kv {
namespace {

// The errno values that mean lost data. EIO reports a bad sector, and file systems use the other two to report a
// mismatch of their own checksums.
constexpr std::array lost_data_errors = {EIO, EBADMSG, EUCLEAN};
// The texts with which RocksDB's messages for read errors begin. A compaction both reads and writes, and only the
// message shows which of the two failed.
constexpr std::array<std::string_view, 6> read_texts = {"While pread",
                                                        "While reading file sequentially",
                                                        "While open a file for random read",
                                                        "While opening a file for sequentially reading",
                                                        "while stat a file for size",
                                                        "While prefetching"};

}  // namespace

bool is_lost_data(int error) { return std::ranges::find(lost_data_errors, error) != lost_data_errors.end(); }

// This has to match on the message, because a RocksDB status keeps the text of an errno but not its number.
bool is_unreadable(const rocksdb::Status& status) {
  if (!status.IsIOError() || status.getState() == nullptr) return false;
  const auto has = [text = std::string_view(status.getState())](std::string_view part) {
    return text.find(part) != std::string_view::npos;
  };
  return std::ranges::any_of(read_texts, has) &&
         std::ranges::any_of(lost_data_errors, [&](int error) { return has(std::generic_category().message(error)); });
}

bool is_damage(const rocksdb::Status& status) {
  return status.IsCorruption() || status.IsNotFound() || status.IsPathNotFound() || is_unreadable(status);
}

void fail(const std::string& doing, const rocksdb::Status& status) {
  if (is_damage(status)) throw StoreDamage(doing + ": " + status.ToString());
  throw base::FatalError(base::ExitCode::disk, "store: " + doing + ": " + status.ToString());
}

bool is_to_be_tried_again(const rocksdb::Status& status) { return status.IsNoSpace() || status.IsIncomplete(); }

void tell_damage(const rocksdb::Status& status) {
  if (status.IsIOError() && !is_damage(status)) fail("cannot read", status);
  throw Damage(status.ToString());
}

void Failures::note_damage(const std::string& sentence, bool is_of_files) {
  const std::lock_guard lock(mutex_);
  if (failure_ && failure_->is_damage) return;
  failure_ = {sentence, true, is_of_files};
  has_failure_ = true;
}

bool Failures::forget_damage() {
  const std::lock_guard lock(mutex_);
  if (has_given_up_ || are_writes_stopped_ || (failure_ && !failure_->is_of_files)) return false;
  failure_.reset();
  has_failure_ = false;
  return true;
}

void Failures::on_background_error(const rocksdb::Status& status) {
  const std::string sentence = "background work failed: " + status.ToString();
  const std::lock_guard lock(mutex_);
  has_given_up_ = true;
  if (failure_ && failure_->is_damage) return;
  failure_ = is_damage(status) ? BackendFailure{sentence, true, true} : BackendFailure{"store: " + sentence, false};
  has_failure_ = true;
}

void Failures::on_recovered() {
  const std::lock_guard lock(mutex_);
  has_given_up_ = false;
  if (failure_ && failure_->is_damage) return;
  failure_.reset();
  has_failure_ = false;
}

std::optional<BackendFailure> Failures::failure() const {
  if (!has_failure_) return std::nullopt;
  const std::lock_guard lock(mutex_);
  return failure_;
}

void Failures::fail_damaged(const std::string& sentence) {
  note_damage(sentence);
  throw StoreDamage(sentence);
}

void Failures::fail_read(const std::string& doing, const rocksdb::Status& status) {
  if (is_damage(status)) note_damage(doing + ": " + status.ToString(), /*is_of_files=*/true);
  fail(doing, status);
}

void Failures::fail_write(const std::string& doing, const rocksdb::Status& status) {
  if (is_damage(status)) note_damage(doing + ": " + status.ToString(), /*is_of_files=*/true);
  if (const auto found = failure(); found && found->is_damage) stop_writes();
  check_writable();
  fail(doing, status);
}

void Failures::stop_writes() {
  note_damage("the store was given up for a repair");
  are_writes_stopped_ = true;
}

void Failures::check_writable() const {
  if (are_writes_stopped_) throw StoreDamage(failure()->text);
}

}  // namespace whitewater::kv
