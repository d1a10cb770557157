// The rules by which any member of a standby serves a client's write or linearizable read, and its measure of the lag. Pure;
// loop/forwarder.hpp and the simulator carry them out.
//
// A member decides after a read barrier of its own cluster. Otherwise one that is cut off would go on with the source after a
// promotion (hazard S111).
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include "standby/source_facts.hpp"

namespace whitewater::standby {

enum class ClientCall : std::uint8_t { read, renewal, write };
enum class Route : std::uint8_t {
  own_cluster,  // it has been promoted
  source,
  wait,  // until the state changes
  refused,
};
// For a cluster that is a standby, is about to be one, or was one.
[[nodiscard]] Route route_of(const kv::StandbyState& state, ClientCall call);
// For `refused`, and when a wait takes too long. Nothing has happened.
[[nodiscard]] api::Status refusal_of(const kv::StandbyState& state, ClientCall call);
// The source has done nothing, and may take the call a moment later.
[[nodiscard]] bool is_worth_repeating(const Failure& failure);

enum class Arrival : std::uint8_t {
  pending,
  applied,
  unknown,  // it will not arrive, and the store may have that revision with another content
};
// Of the source's revision in this store.
[[nodiscard]] Arrival arrival_of(const kv::Store& store, kv::Revision revision);
// The revision of this answer was made by its own request.
[[nodiscard]] bool has_changed_keys(const kv::CommandResponse& response);
[[nodiscard]] kv::Revision revision_of(const kv::CommandResponse& response);

// LagMeter: a member asks the source for its revision, one question at a time. The lag is the time from a question until the
// store has that revision. A linearizable read waits for the first question after it.
class LagMeter {
 public:
  [[nodiscard]] std::uint64_t next_question() const { return asked_count_ + 1; }
  void on_asked(base::Instant now);
  void on_answer(base::Instant now, kv::Revision revision);
  void on_applied(base::Instant now, const kv::Store& store);

  // The store has all that the source had at this question, and at those before.
  [[nodiscard]] std::uint64_t reached_question() const { return reached_; }
  // As of the source's last answer; nothing before its first.
  [[nodiscard]] std::optional<base::Duration> lag(base::Instant now) const;
  [[nodiscard]] std::optional<base::Instant> answered_at() const { return answered_at_; }
  // The source is silent, or the store has been behind it, for longer than an election there takes.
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
