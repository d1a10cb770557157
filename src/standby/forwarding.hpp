// A member of a standby cluster forwards its clients' writes to the source cluster that the standby replicates, and
// catches up with the source before a linearizable read. This file has the rules for both, and measures the replication
// lag. The code does no I/O: loop/forwarder.hpp and the simulator apply the rules.
//
// A member passes a read barrier of its own cluster before it forwards a request. Otherwise a partitioned member would
// keep using the source after the standby has taken over (hazard S111).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

enum class ClientCall : std::uint8_t { read, renewal, write };
enum class Route : std::uint8_t {
  own_cluster,  // The standby has been promoted, so it serves the request itself.
  source,
  wait,  // The client's request must wait until the standby's promotion has completed or has been rolled back.
  refused,
};
// Returns whether a client's request goes to the standby's source cluster, is served by this cluster, waits, or is
// refused. Do not call it in an ordinary cluster that has never been a standby and is not about to become one.
[[nodiscard]] Route route_of(const kv::StandbyState& state, ClientCall call);
// Returns the error for a client's request that a standby cannot serve, because route_of() has returned `refused` or
// the request has waited too long. The request has had no effect.
[[nodiscard]] api::Status refusal_of(const kv::StandbyState& state, ClientCall call);
// Returns whether a standby may retry a request that it forwarded to the source cluster that it replicates. That is the
// case if the failed request has had no effect there, and may be accepted a moment later.
[[nodiscard]] bool is_worth_repeating(const Failure& failure);

enum class Arrival : std::uint8_t {
  pending,
  applied,
  // The standby will never apply the source cluster's revision that was passed to arrival_of(). Either the two
  // histories have diverged, or the standby was promoted before the revision arrived. The standby may use the same
  // revision number for different changes.
  unknown,
};
// Reports whether the standby's store has applied the given revision of the cluster that it replicates, may still apply
// it, or never will.
[[nodiscard]] Arrival arrival_of(const kv::Store& store, kv::Revision revision);
// Returns whether the request has changed any key, which means that it created the revision in the response's header.
[[nodiscard]] bool has_changed_keys(const kv::CommandResponse& response);
[[nodiscard]] kv::Revision revision_of(const kv::CommandResponse& response);

// LagMeter measures how far a member of a standby lags behind the standby's source cluster. The member repeatedly asks
// the source for its current revision, with one request (a "question") in flight at a time. The lag is the time from
// sending a request until the local store has reached the returned revision.
//
// Linearizable reads use the same requests. A read waits for the next request, and then until the store has reached the
// returned revision.
class LagMeter {
 public:
  [[nodiscard]] std::uint64_t next_question() const { return asked_count_ + 1; }
  void on_asked(base::Instant now);
  void on_answer(base::Instant now, kv::Revision revision);
  void on_applied(base::Instant now, const kv::Store& store);

  // The member repeatedly asks the standby's source cluster for its current revision, and numbers these requests.
  // Returns the highest request number that the local store has caught up with. The store has everything that the
  // source had when that request was sent.
  [[nodiscard]] std::uint64_t reached_question() const { return reached_; }
  // Returns how far this member's store lags behind the cluster that the standby replicates, or nullopt if that cluster
  // has never reported its revision.
  [[nodiscard]] std::optional<base::Duration> lag(base::Instant now) const;
  [[nodiscard]] std::optional<base::Instant> answered_at() const { return answered_at_; }
  // Returns true if the standby's source cluster has stopped responding, or if this member lags far behind the source.
  // Both conditions tolerate a few seconds, which is enough for a leader election in the source.
  [[nodiscard]] bool is_stale(base::Instant now) const;
  [[nodiscard]] kv::Revision source_revision() const { return source_revision_; }

 private:
  struct Sample {
    std::uint64_t question = 0;
    base::Instant asked_at;
    kv::Revision revision = 0;
  };

  std::uint64_t asked_count_ = 0;
  base::Instant asked_at_;
  std::deque<Sample> unreached_;
  std::uint64_t reached_ = 0;
  base::Duration last_lag_{0};
  std::optional<base::Instant> answered_at_;
  kv::Revision source_revision_ = 0;
};

}  // namespace whitewater::standby
