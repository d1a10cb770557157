// SimGate: whether a simulated member would let in a process without credentials. Runs the server's ClosureFsm, and
// keeps beside it what that member has been shown, to judge it. Owned by the member; all members have credentials.
#pragma once

#include <optional>

#include "cluster/closure_fsm.hpp"
#include "kv/store.hpp"

namespace whitewater::sim {

class SimGate {
 public:
  // What survives a crash, and goes back with an earlier copy of the disk.
  struct Disk {
    runtime::ClosureNote note;
    bool knows_cluster = false;
    core::Index seen_closed_at;  // the newest index at which a store or a peer has shown the cluster closed
  } disk;

  explicit SimGate(base::ClusterId cluster) : cluster_(cluster) {}

  void start(bool holds_entries);
  void follow(const kv::Store& store, base::Duration now);
  // A handshake with a member that says this.
  void on_met(net::Closure closure);
  // `closed_since`: the committed entry since which the cluster has been closed; zero: it is open.
  void check(std::size_t position, core::Index closed_since) const;

  [[nodiscard]] net::Closure closure() const { return fsm_ ? fsm_->closure() : net::Closure(); }
  [[nodiscard]] bool accepts_plain() const { return fsm_ && fsm_->accepts_plain(); }

 private:
  [[nodiscard]] base::ClusterId known_cluster() const { return disk.knows_cluster ? cluster_ : base::ClusterId(); }

  base::ClusterId cluster_;
  std::optional<cluster::ClosureFsm> fsm_;
  core::Index told_again_at_;  // by a peer, when the gate was closed already; a crash may take that
};

}  // namespace whitewater::sim
