// Parts: one run of a member, in the order in which its parts are made; they are destroyed in the opposite order. Disk,
// Peering, Services and Frontend get what they use, and none of them knows this struct. What needs all of them is a
// function of it: the start (startup.hpp), the end (ending.hpp), and what the member says of itself. Reactor thread;
// outlives the io_context's run().
#pragma once

#include <memory>
#include <string>

#include "net/turn_meter.hpp"
#include "options/config_watch.hpp"
#include "server/ending.hpp"
#include "server/frontend/frontend.hpp"
#include "server/peering/index_room.hpp"
#include "server/peering/peering.hpp"
#include "server/process_host.hpp"
#include "server/restore_inbox.hpp"
#include "server/status/operator_pages.hpp"
#include "server/status/top_reports.hpp"
#include "service/services.hpp"
#include "standby/loop/member.hpp"

namespace whitewater::server {

struct Parts {
  // Opens the disk. Throws FatalError with the exit code for what cannot be used. `config` and `sink` outlive the parts.
  Parts(net::Executor executor, options::ConfigWatch& config, About about, base::LogSink& sink);
  ~Parts();
  Parts(const Parts&) = delete;
  Parts& operator=(const Parts&) = delete;

  [[nodiscard]] base::NodeId node() const { return disk.identity->node(); }

  options::ConfigWatch& config;
  Context context;
  Disk disk;
  ProcessHost host{*this};
  OperatorPages pages{*this};
  RestoreInbox inbox{context, disk};
  Ending ending{*this};
  std::unique_ptr<Peering> peering;
  std::unique_ptr<IndexRoom> index_room;
  std::unique_ptr<standby::Member> standby;  // once there is a replica
  std::unique_ptr<service::Services> services;
  std::unique_ptr<TopReports> top;
  std::unique_ptr<Frontend> frontend;
  net::TurnMeter turn_meter;
};

}  // namespace whitewater::server
