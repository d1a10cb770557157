// Context: what every part of one run of a member is given: its options, its reactor, its log and metrics, and the shares
// of the memory. It knows no other part. Made first and destroyed last; the replica's thread.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "base/ids.hpp"
#include "base/rng.hpp"
#include "kv/rocksdb/backend.hpp"
#include "net/client_share.hpp"
#include "net/http2/reconnects.hpp"
#include "net/memory_share.hpp"
#include "net/task_group.hpp"
#include "net/watchdog.hpp"
#include "options/limits.hpp"
#include "options/memory_budget.hpp"
#include "options/open_files.hpp"
#include "options/options.hpp"
#include "repair/report.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::server {

// What the process was started as.
struct About {
  std::string version;
  std::string reactor_reason;  // why this one was chosen
  std::string reactor_step;    // what makes io_uring usable; may be empty
};

// Where the process is between its start and its end.
struct Condition {
  bool is_draining = false;
  bool is_stopping = false;  // on a signal
  bool is_leaving = false;   // being removed, or removed already
  struct Removed {
    std::string how;
    bool is_of_this_pod;  // a member of this pod was removed, so that it is not wanted any more
  };
  std::optional<Removed> removed;           // from its cluster
  std::size_t waiting_for_own_removal = 0;  // requests that are answered when this member is removed
  bool is_orphaned = false;                 // the cluster that it waited to be added to is gone
  std::string foreign_data;                 // why this member does not begin: its data belongs elsewhere
  std::string returned_disk;                // what happened to it, for the rest of this run
  repair::Report damage;
  bool awaits_initial_check = false;  // initial_check is set, and the first comparison of this run has not ended
};

struct Context {
  // `sink` outlives it.
  Context(net::Executor executor, options::Options options, About about, base::LogSink& sink);
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  net::Executor executor;
  options::Options options;  // those in force, and what a peers file has added
  options::MemoryBudget budget;
  options::FileBudget files = options::share_open_files(options::find_open_files());
  About about;
  base::LogSink& sink;
  base::Instant started = net::now();
  // Read once, because monitoring counts the changes of this time as restarts.
  std::chrono::system_clock::time_point started_at = std::chrono::system_clock::now();
  base::Rng rng;
  base::RunId run;
  Condition condition;
  status::Registry registry;
  std::unique_ptr<status::ServerMetrics> metrics;  // once the disk is open
  net::MemoryPool pool;
  net::ClientShare clients;
  net::MemoryShare bodies;   // of requests that are received or handled
  net::MemoryShare answers;  // the memory of answers that are being made or sent
  net::Reconnects reconnects;
  net::Watchdog watchdog;
  net::TaskGroup tasks;  // all of the run; joined before any part ends
};

// Everything but the folder.
[[nodiscard]] kv::RocksdbOptions store_options(Context& context);
// As members tell each other the time.
[[nodiscard]] std::int64_t unix_ms_now();

}  // namespace whitewater::server
