// Scrub finds latent damage while the other members still have a good copy. Most data is rarely read, so each pass
// reads all of it: the small metadata files, the log and the store's table files. If the key index was loaded from a
// saved image, the pass also reads the store's records. The scrub looks for deleted files too.
//
// A damaged metadata file is rewritten from memory. Damage in the log is reported to the log, and damage in the store
// to this object's owner. The logic runs on the replica's thread, and the disk reads run on the thread `scrub`.
#pragma once

#include <functional>
#include <string>

#include "kv/remains.hpp"
#include "kv/rocksdb/table_check.hpp"
#include "net/event.hpp"
#include "net/worker_thread.hpp"
#include "repair/pass.hpp"
#include "runtime/replica_loop.hpp"
#include "server/context.hpp"
#include "server/disk.hpp"

namespace whitewater::server {

class Scrub {
 public:
  using OnFinding = std::function<void(repair::Part, const std::string& sentence)>;

  // A function that returns the small metadata files that the scrub should check in addition to those that Disk owns.
  using OtherFiles = std::function<std::vector<runtime::SmallFile>()>;

  // Creates a scrub that resumes at the position saved in `noted`. `context`, `disk` and `replica` must outlive it.
  Scrub(Context& context, Disk& disk, const runtime::ReplicaLoop& replica, OtherFiles other_files,
        const runtime::PassNote& noted, OnFinding on_finding);

  // Runs scrub passes until it is cancelled. The scrub pauses while the store is known to be damaged.
  net::Awaitable<void> run();
  // Starts a new scrub pass at once, without the rate limit.
  void hurry();
  [[nodiscard]] const repair::Pass& pass() const { return pass_; }
  [[nodiscard]] runtime::PassNote note(const runtime::PassNote& before) const;
  // Runs `work` on the scrub's thread. Other code uses this for work that blocks on the disk.
  net::Awaitable<void> run_on_thread(std::function<void()> work) { return thread_.run(std::move(work)); }

 private:
  enum class Stage : std::uint8_t { small_files, log, tables };
  static constexpr std::uint64_t stage_count = 3;
  // The value of `next_file_` during the scrub's last phase, which checks the store's records after all table files.
  // `next_file_` is saved to disk, so an older release that lacks this phase may read it after a downgrade. The value
  // is higher than any table file number, so such a release finds no file left and ends its scrub normally.
  static constexpr std::uint64_t records_place = 1ULL << 56;

  [[nodiscard]] std::uint64_t total_bytes() const;
  void start_over();
  [[nodiscard]] bool begin_next_table();
  // Each of the next four functions checks one more piece of the data on disk, and returns the number of bytes that it
  // has read.
  net::Awaitable<std::uint64_t> step();
  net::Awaitable<std::uint64_t> check_log();
  net::Awaitable<std::uint64_t> check_table();
  net::Awaitable<std::uint64_t> check_records();
  net::Awaitable<void> check_small_files();
  net::Awaitable<void> look_for_deleted_files();
  [[nodiscard]] std::vector<runtime::SmallFile> small_files() const;
  void mend(const std::string& name);

  Context& context_;
  Disk& disk_;
  const runtime::ReplicaLoop& replica_;
  OtherFiles other_files_;
  OnFinding on_finding_;
  repair::Pass pass_;
  Stage stage_ = Stage::small_files;
  // The file that the scrub is reading or will read next. It is the number of a log segment file or of a table file,
  // depending on `stage_`.
  std::uint64_t next_file_ = 0;
  // The highest table file number that the current scrub pass reads. Newer tables wait for the next pass, because
  // otherwise a pass over a busy store would never end.
  std::uint64_t last_table_ = 0;
  // Identifies the content of the log segment file that `segment_offset_` refers to. Segment files are reused, so if
  // the tag differs at the next read, the scrub starts that file from its beginning.
  std::uint32_t segment_tag_ = 0;
  std::uint32_t segment_offset_ = 0;
  std::shared_ptr<kv::TableCheck> table_check_;
  bool has_read_a_table_ = false;
  kv::RecordId compared_upto_;
  // The highest revision that the scrub checks in its current pass over the store. Newer records wait for the next
  // pass.
  kv::Revision last_revision_ = 0;
  net::Event woken_;
  net::WorkerThread thread_{"scrub", net::WorkerThread::Priority::low};
};

}  // namespace whitewater::server
