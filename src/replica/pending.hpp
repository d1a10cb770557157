// PendingProposals holds the unanswered proposals of this member's clients in the order of their sequence numbers. Each
// proposal records when it passed each processing stage. The owner limits the number of proposals. The class does no
// I/O.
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
    held,  // No leader has the proposal, so it is safe to propose it, or to propose it again.
    // The proposal was appended by this member or forwarded to the leader. Only the log can show whether it takes
    // effect.
    proposed,
    done,
  };
  State state = State::held;
  // The error that the client gets if the proposal times out while it still waits for a leader to accept it.
  base::Errc held_for = base::Errc::no_leader;
  base::SharedBytes payload;
  // Set instead of `payload` if the proposal is a configuration change.
  std::optional<core::ConfigurationChange> change;
  StageTimes times;
  base::Instant deadline;
  // The id under which the client waits for the result, or zero if no client waits. It is the proposal's original
  // sequence number, and stays the same when a retry gives the proposal a new one.
  std::uint64_t client = 0;
  // Identifies the connection over which the proposal was forwarded to the leader. The replica numbers these
  // connections consecutively.
  std::uint64_t connection = 0;
  // The latest term in which a leader may have appended this proposal. If an entry of a later term is applied first,
  // the proposal will never be applied.
  base::Term proposed_term;
  bool is_cancelled = false;  // True if the client has given up. The proposal is then not proposed or retried any more.
  // If this is not zero, the proposal may only be appended by this member while it leads in this term.
  base::Term leader_term;
};

class PendingProposals {
 public:
  explicit PendingProposals(std::uint64_t first_sequence) : first_(first_sequence) {}

  // Adds a proposal and returns its sequence number.
  std::uint64_t add(PendingProposal proposal);
  // Returns the proposal with this sequence number, or null if it is unknown or already answered.
  [[nodiscard]] PendingProposal* find(std::uint64_t sequence);
  // Marks the proposal with this sequence number as answered, and frees its payload.
  void finish(std::uint64_t sequence);
  // Calls `visit` for each unanswered proposal in sequence order. `visit` must not add or finish proposals.
  void for_each(const std::function<void(std::uint64_t, PendingProposal&)>& visit);
  // Finishes every proposal whose deadline has passed. For each, it calls `on_expired` with the sequence number and a
  // copy of the proposal as it was before.
  void expire(base::Instant now, const std::function<void(std::uint64_t, const PendingProposal&)>& on_expired);

  [[nodiscard]] std::size_t count() const { return unanswered_count_; }
  [[nodiscard]] std::size_t payload_bytes() const { return payload_bytes_; }

 private:
  void drop_done();

  std::uint64_t first_;  // The sequence number of `queue_.front()`.
  std::deque<PendingProposal> queue_;
  std::size_t unanswered_count_ = 0;
  std::size_t payload_bytes_ = 0;
};

}  // namespace whitewater::replica
