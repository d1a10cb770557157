// PendingProposals: the proposals of this member's own clients that have no answer yet, in the order of their sequence
// numbers, with the moments at which each passed a stage. Bounded by the owner. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <optional>

#include "base/bytes.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
#include "core/membership.hpp"
#include "replica/stage_times.hpp"

namespace whitewater::replica {

struct PendingProposal {
  enum class State : std::uint8_t {
    held,      // not with any leader: may be proposed (again) without harm
    proposed,  // appended by this leader or on its way to another: only the log tells whether it is applied
    done,
  };
  State state = State::held;
  base::Errc held_for = base::Errc::no_leader;  // what its client is told if it ends while it is held
  base::SharedBytes payload;
  std::optional<core::ConfigurationChange> change;  // instead of a payload
  StageTimes times;
  base::Instant deadline;
  std::uint64_t client = 0;      // the sequence number of the first attempt: what the client waits for. Zero: no client
  std::uint64_t connection = 0;  // to the leader that it was forwarded over, as the replica counts them
  // The latest term in which a leader may have appended it. If an entry of a later term is applied first, this proposal
  // never will be.
  base::Term proposed_term;
  bool is_cancelled = false;  // its client has gone, so it is not proposed (again)
  base::Term leader_term;     // not zero: only this member may append it, as the leader of this term
};

class PendingProposals {
 public:
  explicit PendingProposals(std::uint64_t first_sequence) : first_(first_sequence) {}

  // Returns the proposal's sequence number.
  std::uint64_t add(PendingProposal proposal);
  // Nothing when it has been answered already.
  [[nodiscard]] PendingProposal* find(std::uint64_t sequence);
  // Marks it answered.
  void finish(std::uint64_t sequence);
  // Every one that is not answered, in order; `visit` must not add or finish any.
  void for_each(const std::function<void(std::uint64_t, PendingProposal&)>& visit);
  // Ends those whose deadline has passed. `on_expired` gets the sequence and the state it was in.
  void expire(base::Instant now, const std::function<void(std::uint64_t, const PendingProposal&)>& on_expired);

  [[nodiscard]] std::size_t count() const { return unanswered_count_; }
  [[nodiscard]] std::size_t payload_bytes() const { return payload_bytes_; }

 private:
  void drop_done();

  std::uint64_t first_;  // sequence of queue_.front()
  std::deque<PendingProposal> queue_;
  std::size_t unanswered_count_ = 0;
  std::size_t payload_bytes_ = 0;
};

}  // namespace whitewater::replica
