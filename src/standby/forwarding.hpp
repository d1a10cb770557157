// The rules by which a member of a standby serves a client's write or linearizable read, and measures how far it lags
// behind the source. The code does no I/O: loop/forwarder.hpp and the simulator apply the rules.
//
// A member routes a request only after a read barrier of its own cluster. Otherwise a partitioned member would keep
// using the source after a promotion (hazard S111).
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
  wait,  // The request waits until the standby's state changes.
  refused,
};
// Returns where a client's request is served. The cluster must be a standby, be about to become one, or have been one.
[[nodiscard]] Route route_of(const kv::StandbyState& state, ClientCall call);
// Returns the error for a request whose route is `refused`, or that has waited too long. The request has had no effect.
[[nodiscard]] api::Status refusal_of(const kv::StandbyState& state, ClientCall call);
// Returns whether a request that failed at the source is retryable: it has had no effect there, and the source may
// accept it a moment later.
[[nodiscard]] bool is_worth_repeating(const Failure& failure);

enum class Arrival : std::uint8_t {
  pending,
  applied,
  unknown,  // The revision will never arrive, and the store may use the same revision number for different changes.
};
// Returns whether the given revision of the source has been applied to this store.
[[nodiscard]] Arrival arrival_of(const kv::Store& store, kv::Revision revision);
// Returns whether the request has changed any key, which means that it created the revision in the response's header.
[[nodiscard]] bool has_changed_keys(const kv::CommandResponse& response);
[[nodiscard]] kv::Revision revision_of(const kv::CommandResponse& response);

// LagMeter measures how far a member lags behind the source. The member asks the source for its revision, with one
// request (a "question") in flight at a time. The lag is the time from sending a request until the store has reached
// the revision in the response. A linearizable read waits until that has happened for the first request sent after the
// read arrived.
class LagMeter {
 public:
  [[nodiscard]] std::uint64_t next_question() const { return asked_count_ + 1; }
  void on_asked(base::Instant now);
  void on_answer(base::Instant now, kv::Revision revision);
  void on_applied(base::Instant now, const kv::Store& store);

  // Returns the number of the latest revision request that the store has caught up with. The store contains everything
  // that the source had at that request and at all earlier ones.
  [[nodiscard]] std::uint64_t reached_question() const { return reached_; }
  // Returns the lag behind the revisions that the source has reported so far, or nullopt if the source has never
  // answered.
  [[nodiscard]] std::optional<base::Duration> lag(base::Instant now) const;
  [[nodiscard]] std::optional<base::Instant> answered_at() const { return answered_at_; }
  // Returns whether the source has been silent, or the store has lagged behind it, for longer than an election at the
  // source takes.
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
