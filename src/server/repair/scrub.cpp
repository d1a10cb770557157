#include "server/repair/scrub.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>

#include "base/unique_fd.hpp"
#include "server/repair/pass_notes.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration deleted_files_interval = base::seconds(5);
constexpr base::Duration scrub_look_interval = base::milliseconds(500);
constexpr std::size_t step_bytes = 64UL << 10;

// Returns false if the file is missing, cannot be read because of EIO, or differs from `file.bytes`. Other errors, such
// as a lack of file descriptors, say nothing about the file, so it counts as intact.
bool is_intact(const std::string& directory, const runtime::SmallFile& file) {
  const base::UniqueFd fd(::open((directory + "/" + file.name).c_str(), O_RDONLY | O_CLOEXEC));
  if (!fd.is_open()) return errno != ENOENT;
  (void)::posix_fadvise(fd.get(), 0, 0, POSIX_FADV_DONTNEED);
  std::string bytes(file.bytes.size() + 1, '\0');
  const ssize_t got = ::pread(fd.get(), bytes.data(), bytes.size(), 0);
  if (got < 0) return errno != EIO;
  return std::string_view(bytes).substr(0, static_cast<std::size_t>(got)) == file.bytes;
}

}  // namespace

Scrub::Scrub(Context& context, Disk& disk, const runtime::ReplicaLoop& replica, OtherFiles other_files,
             const runtime::PassNote& noted, OnFinding on_finding)
    : context_(context),
      disk_(disk),
      replica_(replica),
      other_files_(std::move(other_files)),
      on_finding_(std::move(on_finding)),
      pass_(pace_of(context.options), net::now(), start_of(noted)),
      stage_(static_cast<Stage>(noted.major % stage_count)),
      next_file_(noted.major / stage_count),
      segment_tag_(static_cast<std::uint32_t>(noted.minor >> 32)),
      segment_offset_(static_cast<std::uint32_t>(noted.minor)),
      woken_(context.executor) {
  if (next_file_ == records_place) compared_upto_.main = static_cast<kv::Revision>(noted.minor & INT64_MAX);
}

runtime::PassNote Scrub::note(const runtime::PassNote& before) const {
  const std::uint64_t in_segment = std::uint64_t{segment_tag_} << 32 | segment_offset_;
  return note_of(pass_, before, next_file_ * stage_count + static_cast<std::uint64_t>(stage_),
                 next_file_ == records_place ? static_cast<std::uint64_t>(compared_upto_.main) : in_segment);
}

std::uint64_t Scrub::total_bytes() const {
  std::uint64_t bytes = 0;
  for (const log::SegmentFileUse& file : disk_.log->uses()) bytes += file.use.durable_bytes;
  const kv::Store& store = replica_.store();
  for (const kv::TableFile& table : store.tables()) bytes += table.size_bytes;
  return bytes + (store.opening().image ? store.record_bytes() : 0);
}

void Scrub::start_over() {
  stage_ = Stage::small_files;
  next_file_ = last_table_ = segment_offset_ = 0;
  table_check_.reset();
  compared_upto_ = {};
  last_revision_ = 0;
}

void Scrub::hurry() {
  pass_.hurry(net::now(), total_bytes());
  start_over();
  woken_.notify();
}

net::Awaitable<void> Scrub::run() {
  base::Instant looked_at = net::now();
  while (true) {
    pass_.set_options(pace_of(context_.options));
    if (replica_.is_store_damaged()) {
      pass_.abandon();
      table_check_.reset();
    }
    const bool may_read = !replica_.is_store_damaged() && !is_disk_late(disk_);
    if (may_read && pass_.is_on() && net::now() - looked_at >= deleted_files_interval) {
      looked_at = net::now();
      co_await look_for_deleted_files();
      continue;
    }
    const base::Duration wait = pass_.due_at().value_or(net::now() + scrub_look_interval) - net::now();
    if (!may_read || wait > base::Duration(0)) {
      const base::Duration until_look = net::until_aligned(scrub_look_interval);
      co_await woken_.wait_for(may_read ? std::min(wait, until_look) : until_look);
      continue;
    }
    if (!pass_.is_running() && !pass_.begin(net::now(), total_bytes())) start_over();
    pass_.on_read(net::now(), co_await step());
  }
}

net::Awaitable<std::uint64_t> Scrub::step() {
  if (stage_ == Stage::log) co_return co_await check_log();
  if (next_file_ == records_place) co_return co_await check_records();
  if (stage_ == Stage::tables) co_return co_await check_table();
  stage_ = Stage::log;
  co_await check_small_files();
  co_return 0;
}

// Checks the next piece of the log's segment files. hurry() may start a new pass while the read is in progress. The
// position is then not advanced, so that the new pass is not disturbed.
net::Awaitable<std::uint64_t> Scrub::check_log() {
  std::optional<log::SegmentFileUse> next;
  for (log::SegmentFileUse& file : disk_.log->uses()) {
    if (file.use.slot >= next_file_ && (!next || file.use.slot < next->use.slot)) next = std::move(file);
  }
  if (!next) {
    stage_ = Stage::tables;
    next_file_ = 0;
    co_return 0;
  }
  const auto tag = static_cast<std::uint32_t>(next->log_id + next->use.sequence);
  const bool goes_on =
      next->use.slot == next_file_ && tag == segment_tag_ && segment_offset_ <= next->use.durable_bytes;
  const std::uint32_t offset = goes_on ? segment_offset_ : 0;
  const std::uint64_t pass_number = pass_.report(net::now()).number;
  const log::SegmentFileCheck check =
      co_await thread_.run([file = *next, offset] { return log::check_segment_file(file, offset, step_bytes); });
  if (check.damage) disk_.log->on_damage(*next, *check.damage);
  if (pass_number != pass_.report(net::now()).number) co_return 0;
  const bool is_done = check.is_done || !check.obstacle.empty();
  next_file_ = next->use.slot + (is_done ? 1 : 0);
  segment_tag_ = tag;
  segment_offset_ = is_done ? 0 : check.next_offset_bytes;
  co_return check.read_bytes;
}

// Starts the check of the store's next table file. Returns false if the pass has already read all of them.
bool Scrub::begin_next_table() {
  const std::vector<kv::TableFile> tables = replica_.store().tables();
  if (last_table_ == 0 && !tables.empty()) last_table_ = tables.back().number;
  const auto next = std::ranges::lower_bound(tables, next_file_, {}, &kv::TableFile::number);
  if (next == tables.end() || next->number > last_table_) return false;
  next_file_ = next->number;
  table_check_ = std::make_shared<kv::TableCheck>(*next);
  return true;
}

net::Awaitable<std::uint64_t> Scrub::check_table() {
  if (table_check_ && !replica_.store().has_table(table_check_->table())) table_check_.reset();
  if (!table_check_ && !begin_next_table()) {
    next_file_ = records_place;
    co_return 0;
  }
  // The scrub saves no position within a table file, so after a restart it reads the interrupted file from its
  // beginning. Read that file in one go, without the rate limit. Otherwise frequent restarts could keep the scrub from
  // ever finishing it.
  const bool is_first = pass_.is_resumed() && !std::exchange(has_read_a_table_, true);
  const std::uint64_t budget = is_first || pass_.is_hurried() ? UINT64_MAX : step_bytes;
  const std::shared_ptr<kv::TableCheck> check = table_check_;
  const kv::TableCheck::Step step = co_await thread_.run([check, budget] { return check->step(budget); });
  if (step.finding && replica_.store().has_table(check->table())) on_finding_(repair::Part::store, *step.finding);
  // hurry() has restarted the scrub from the beginning during the read, so do not advance `next_file_`.
  if (check != table_check_) co_return 0;
  if (step.is_done) {
    ++next_file_;
    table_check_.reset();
  }
  co_return step.read_bytes;
}

// Checks the next batch of the store's records against the key index. This is needed only if the index was loaded from
// a saved image, because the startup then did not read and check the records.
net::Awaitable<std::uint64_t> Scrub::check_records() {
  const kv::Store* store = &replica_.store();
  if (last_revision_ == 0) last_revision_ = store->current_revision();
  const kv::RecordId after = compared_upto_;
  std::unique_ptr<kv::Remains> remains = store->opening().image ? kv::remains_of(store->open_brief_view()) : nullptr;
  const kv::StoreMeta meta = remains ? remains->meta() : kv::StoreMeta{};
  const kv::RecordId end{std::min(last_revision_, meta.current), kv::record_sub_meta};
  if (!remains || after >= end) {
    pass_.end(net::now());
    co_return 0;
  }
  const std::uint64_t pass_number = pass_.report(net::now()).number;
  const auto piece = co_await thread_.run([&]() -> std::optional<kv::RecordPiece> {
    try {
      return remains->read(after, end, step_bytes);
    } catch (const kv::StoreDamage&) {
      return std::nullopt;  // The store has recorded the damage, and it is reported below.
    }
  });
  // Check whether the store was replaced during the read. Comparing pointers is safe, because `remains` still holds a
  // view that keeps the old store open, so no new store can have the same address.
  const bool is_same_store = store == &replica_.store() && !replica_.is_store_damaged();
  remains.reset();
  if (!is_same_store || pass_number != pass_.report(net::now()).number) co_return 0;
  compared_upto_ = piece ? piece->upto : end;
  if (!piece) {
    if (const auto failure = store->failure()) on_finding_(repair::Part::store, failure->text);
    co_return 0;
  }
  if (const auto finding = store->check_index(meta, piece->records)) on_finding_(repair::Part::store, *finding);
  co_return piece->records.size();
}

std::vector<runtime::SmallFile> Scrub::small_files() const {
  std::vector<runtime::SmallFile> files = disk_.identity->files();
  for (auto more : {disk_.slots->files(), disk_.notes->files(), disk_.repairs->files(), other_files_()}) {
    std::ranges::move(more, std::back_inserter(files));
  }
  return files;
}

net::Awaitable<void> Scrub::check_small_files() {
  const std::string directory = disk_.identity->directory().path();
  const auto suspects = co_await thread_.run([directory, files = small_files()]() mutable {
    std::erase_if(files, [&](const runtime::SmallFile& file) { return is_intact(directory, file); });
    return files;
  });
  for (const runtime::SmallFile& suspect : suspects) mend(suspect.name);
  if (replica_.is_store_damaged()) co_return;
  const std::string folder = disk_.slots->active();
  const kv::FilesCheck check = co_await thread_.run(replica_.store().files_check());
  for (const std::string& sentence : check.mended) on_finding_(repair::Part::small_file, sentence);
  if (check.damage && folder == disk_.slots->active()) on_finding_(repair::Part::store, *check.damage);
}

// Rewrites the small metadata file `name`, which the scrub has found damaged or missing, from the copy in memory. It
// first checks again that the file differs from that copy, because the member may have updated the file since the scrub
// read it.
void Scrub::mend(const std::string& name) {
  const std::string& directory = disk_.identity->directory().path();
  const std::vector<runtime::SmallFile> files = small_files();
  const auto file = std::ranges::find(files, name, &runtime::SmallFile::name);
  if (file == files.end() || is_intact(directory, *file)) return;
  try {
    if (name == "lock" || name == "identity") {
      disk_.identity->recreate();
    } else {
      runtime::write_whole(directory, name, file->bytes);
    }
    on_finding_(repair::Part::small_file, directory + "/" + name + " was damaged or deleted");
  } catch (const base::FatalError& error) {
    // A failed rewrite, for example on a full volume, must not stop the member. The next check of the file retries it.
    context_.sink.warn("repair", "a damaged or deleted file is not mended yet", {{"cause", error.what()}});
  }
}

// Checks whether any metadata file, log segment or table file has been deleted. The member may not notice that while it
// runs, but it would miss the file after a restart. So this check runs every few seconds instead of waiting for the
// scrub to reach the file, which can take hours in a large store.
net::Awaitable<void> Scrub::look_for_deleted_files() {
  struct Deleted {
    std::vector<std::string> small_files;
    std::vector<std::pair<log::SegmentFileUse, log::SegmentDamage>> segments;
    std::vector<kv::TableFile> tables;
  };
  const auto look = [directory = disk_.identity->directory().path(), files = small_files(),
                     segments = disk_.log->uses(), tables = replica_.store().tables()] {
    const auto is_gone = [](const std::string& path) { return ::access(path.c_str(), F_OK) != 0 && errno == ENOENT; };
    Deleted deleted;
    for (const runtime::SmallFile& file : files) {
      if (is_gone(directory + "/" + file.name)) deleted.small_files.push_back(file.name);
    }
    for (const log::SegmentFileUse& file : segments) {
      if (auto damage = log::check_segment_name(file)) deleted.segments.emplace_back(file, std::move(*damage));
    }
    std::ranges::copy_if(tables, std::back_inserter(deleted.tables), is_gone, &kv::TableFile::path);
    return deleted;
  };
  const Deleted deleted = co_await thread_.run(look);
  for (const std::string& name : deleted.small_files) mend(name);
  for (const auto& [file, damage] : deleted.segments) disk_.log->on_damage(file, damage);
  for (const kv::TableFile& table : deleted.tables) {
    if (replica_.store().has_table(table)) on_finding_(repair::Part::store, "the table " + table.path + " was deleted");
  }
}

}  // namespace whitewater::server
