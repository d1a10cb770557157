// RunningMember: what there is once this process belongs to a cluster: the replica, and the conversations about
// membership. Made by startup.cpp with the log and the store that the disk held; reactor thread.
#pragma once

#include "cluster/farewell.hpp"
#include "cluster/lease_questions.hpp"
#include "cluster/membership.hpp"
#include "cluster/removals.hpp"
#include "runtime/replica_loop.hpp"
#include "runtime/snapshots.hpp"

namespace whitewater::server {

struct Peering;

struct RunningMember {
  RunningMember(Peering& peering, core::NodeStart start);

  // This run has been a member for longer than it takes to learn of an earlier removal.
  [[nodiscard]] bool takes_part() const;

  runtime::ReplicaLoop replica;
  runtime::SnapshotSender snapshots;
  cluster::AttributeExchange attributes;
  cluster::KeptPlaces places;
  cluster::Membership membership;
  cluster::Farewell farewell;
  cluster::Removals removals;
  cluster::LeaseQuestions lease_questions;
  cluster::FeatureGate features;

 private:
  void observe(Peering& peering);

  base::Instant process_started_;
};

}  // namespace whitewater::server
