// Scrub: finds latent damage while the other members still have a good copy. Most data is rarely read, so a pass reads all of
// it: the small files, the log, the store's tables, and the records if the index has come from an image. It also looks for
// deleted files. A small file is rewritten from memory. Damage in the log is reported to the log, and damage in the store
// to the owner. Decides on the replica's thread, and reads on `scrub`.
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

  // The small files that the Disk does not own.
  using OtherFiles = std::function<std::vector<runtime::SmallFile>()>;

  // Resumes where `noted` says. The references outlive it.
  Scrub(Context& context, Disk& disk, const runtime::ReplicaLoop& replica, OtherFiles other_files,
        const runtime::PassNote& noted, OnFinding on_finding);

  // Until cancelled. It rests while the store is damaged.
  net::Awaitable<void> run();
  // Begins a pass at full speed.
  void hurry();
  [[nodiscard]] const repair::Pass& pass() const { return pass_; }
  [[nodiscard]] runtime::PassNote note(const runtime::PassNote& before) const;
  // For other work that waits for the disk.
  net::Awaitable<void> run_on_thread(std::function<void()> work) { return thread_.run(std::move(work)); }

 private:
  enum class Stage : std::uint8_t { small_files, log, tables };
  static constexpr std::uint64_t stage_count = 3;
  // The records come after all tables. An earlier version that reads such a note finds no table left, and ends its pass.
  static constexpr std::uint64_t records_place = 1ULL << 56;

  [[nodiscard]] std::uint64_t total_bytes() const;
  void start_over();
  [[nodiscard]] bool begin_next_table();
  // Each returns what it has read.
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
  std::uint64_t next_file_ = 0;    // the lowest slot or table number that this stage has yet to read
  std::uint64_t last_table_ = 0;   // later ones wait for the next pass, or a busy store would never let one end
  std::uint32_t segment_tag_ = 0;  // tells this use of the slot from others, also in another log
  std::uint32_t segment_offset_ = 0;
  std::shared_ptr<kv::TableCheck> table_check_;
  bool has_read_a_table_ = false;
  kv::RecordId compared_upto_;
  kv::Revision last_revision_ = 0;  // later records wait for the next pass
  net::Event woken_;
  net::WorkerThread thread_{"scrub", net::WorkerThread::Priority::low};
};

}  // namespace whitewater::server
