// Context holds what all components of one run of a member share: the options, the reactor, the log sink, the metrics
// and the memory budgets. It does not depend on any other component. It is created first and destroyed last, and is
// used on the replica's thread.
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

// The version of the program, and the reason for its choice of I/O backend at startup.
struct About {
  std::string version;
  std::string reactor_reason;  // The reason why the reactor's backend (io_uring or epoll) was chosen.
  std::string reactor_step;    // Advice for the operator on how to make io_uring usable. It may be empty.
};

// The lifecycle state of the process, such as draining, stopping or removed from the cluster.
struct Condition {
  bool is_draining = false;
  bool is_stopping = false;  // True once a signal has started the shutdown.
  bool is_leaving = false;   // True if this member is being removed from its cluster, or has been removed.
  struct Removed {
    std::string how;
    // True if this member was removed from the cluster while it ran in the current Kubernetes pod. In that case the pod
    // must not rejoin as a new member.
    bool is_of_this_pod;
  };
  std::optional<Removed> removed;  // Set once this member has been removed from its cluster.
  // The number of client requests that have asked this member to leave its cluster, and now wait for the removal to
  // complete. The shutdown keeps their connections open, so that they get a response.
  std::size_t waiting_for_own_removal = 0;
  bool is_orphaned = false;  // True if this member was waiting to be added to a cluster that no longer exists.
  // If not empty, explains that this member does not start because its data belongs to another deployment.
  std::string foreign_data;
  // If not empty, explains that this member's disk lacked entries that the member had acknowledged. It stays set for
  // the rest of this run.
  std::string returned_disk;
  repair::Report damage;
  // True while the option initial_check is set and the first comparison of the store with other members has not
  // finished in this run.
  bool awaits_initial_check = false;
};

struct Context {
  // `sink` must outlive the context.
  Context(net::Executor executor, options::Options options, About about, base::LogSink& sink);
  Context(const Context&) = delete;
  Context& operator=(const Context&) = delete;

  net::Executor executor;
  options::Options options;  // The options in effect, including the values that a peers file has supplied.
  options::MemoryBudget budget;
  options::FileBudget files = options::share_open_files(options::find_open_files());
  About about;
  base::LogSink& sink;
  base::Instant started = net::now();
  // The wall-clock start time. It is read only once, because monitoring counts each change of this value as a restart.
  std::chrono::system_clock::time_point started_at = std::chrono::system_clock::now();
  base::Rng rng;
  base::RunId run;
  Condition condition;
  status::Registry registry;
  std::unique_ptr<status::ServerMetrics> metrics;  // The server's metrics. The pointer is null until the disk is open.
  net::MemoryPool pool;
  net::ClientShare clients;
  net::MemoryShare bodies;   // The memory budget for the bodies of requests that are being received or handled.
  net::MemoryShare answers;  // The memory budget for responses that are being built or sent.
  net::Reconnects reconnects;
  net::Watchdog watchdog;
  net::TaskGroup tasks;  // All tasks of this run. They are joined before any component is destroyed.
};

// Returns the RocksDB options for this member's store. The caller still has to set the directory.
[[nodiscard]] kv::RocksdbOptions store_options(Context& context);
// Returns the wall-clock time in milliseconds since the Unix epoch, which is the form in which members exchange times.
[[nodiscard]] std::int64_t unix_ms_now();

}  // namespace whitewater::server
