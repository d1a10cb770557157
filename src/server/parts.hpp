// Parts: everything that lives as long as one member's process, in the order in which it is made; it is destroyed in
// the opposite order. startup.cpp makes them, ending.cpp stops them, and the other files of this folder are functions of
// them, one subject each. Reactor thread; outlives the io_context's run().
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <string>

#include "cluster/bootstrap_loop.hpp"
#include "cluster/introduction.hpp"
#include "gateway/grpc/gateway.hpp"
#include "gateway/http/gateway.hpp"
#include "net/http/local_door.hpp"
#include "net/http/server.hpp"
#include "net/http2/http_bridge.hpp"
#include "net/http2/server.hpp"
#include "net/listener.hpp"
#include "net/peer/peer_acceptor.hpp"
#include "net/turn_meter.hpp"
#include "options/config_watch.hpp"
#include "options/memory_budget.hpp"
#include "runtime/store_check.hpp"
#include "server/disk.hpp"
#include "server/ending.hpp"
#include "server/member_gate.hpp"
#include "server/operator_pages.hpp"
#include "server/peer_calls.hpp"
#include "server/peer_search.hpp"
#include "server/process_host.hpp"
#include "server/restore_inbox.hpp"
#include "server/running_member.hpp"
#include "service/services.hpp"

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
  std::string overload;                     // status::HealthInput
  std::string returned_disk;                // what happened to it, for the rest of this run
};

struct Parts {
  // Opens the disk. Throws FatalError with the exit code for what cannot be used. `config` and `sink` outlive the parts.
  Parts(net::Executor executor, options::ConfigWatch& config, About about, base::LogSink& sink);
  ~Parts();
  Parts(const Parts&) = delete;
  Parts& operator=(const Parts&) = delete;

  [[nodiscard]] base::NodeId node() const { return disk.identity->node(); }

  net::Executor executor;
  options::ConfigWatch& config;
  options::Options options;  // those of config, and what a peers file has added
  options::MemoryBudget budget;
  About about;
  base::LogSink& sink;
  base::Instant started;
  // Read once, because monitoring counts the changes of this time as restarts.
  std::chrono::system_clock::time_point started_at = std::chrono::system_clock::now();
  base::Rng rng;
  base::RunId run;
  Condition condition;

  status::Registry registry;
  std::unique_ptr<status::ServerMetrics> metrics;
  Disk disk;
  std::string advertise;  // host:port at which others reach this member

  ProcessHost host;
  PeerCalls peer_calls;
  OperatorPages pages;
  RestoreInbox inbox;
  Ending ending;

  std::unique_ptr<MemberGate> gate;
  std::unique_ptr<PeerSearch> search;
  std::unique_ptr<cluster::BootstrapLoop> bootstrap;
  std::unique_ptr<runtime::Peers> peers;
  std::unique_ptr<cluster::Introduction> introduction;  // while it lasts
  runtime::SnapshotCounters snapshot_counters;
  std::unique_ptr<RunningMember> member;  // once this process belongs to a cluster
  runtime::StoreCheck store_check;
  std::unique_ptr<runtime::SnapshotInstaller> snapshot_installer;

  net::ClientShare clients;
  net::MemoryShare answers;  // the memory of answers that are being made or sent
  std::string root_password;  // until auth has been enabled with it
  std::unique_ptr<service::Services> services;
  std::unique_ptr<WatchedTls> client_tls;  // where the options name a certificate
  std::unique_ptr<gateway::HttpGateway> gateway;
  net::Watchdog watchdog;
  net::TurnMeter turn_meter;
  std::unique_ptr<net::HttpServer> http;
  std::unique_ptr<net::HttpBridge> http_bridge;
  std::unique_ptr<gateway::GrpcGateway> grpc;
  std::unique_ptr<net::Http2Server> http2;
  std::unique_ptr<net::PeerAcceptor> acceptor;
  std::unique_ptr<net::Listener> listener;
  status::DoctorInput::EtcdPort etcd_port;
  std::unique_ptr<net::LocalDoor> local_door;
  net::TaskGroup tasks;
};

}  // namespace whitewater::server
