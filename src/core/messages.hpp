// Defines the Raft messages that members exchange. The core stays safe if any message is lost, duplicated, reordered or
// delayed without bound. The transport drops a message whose sender, receiver or cluster does not match its connection.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "base/error.hpp"
#include "base/symptom.hpp"
#include "core/acknowledged.hpp"
#include "core/membership.hpp"
#include "core/types.hpp"

namespace whitewater::core {

// The limit on the number of entries in one message. The codec rejects a message with more.
inline constexpr std::size_t message_entries_max = 4096;
// The limit on the total payload of one message. A message with a single payload may exceed it.
inline constexpr std::size_t message_payload_bytes_max = 4UL << 20;
// The largest valid term. Elections never get this far, so a larger term indicates corruption. A member that adopted
// such a term could never campaign again.
inline constexpr Term term_max{1UL << 62};

// Raft's AppendEntries request (thesis §3.5). A request without entries only carries the commit index, or probes where
// the two logs match.
struct AppendRequest {
  Index prev_index;
  Term prev_term;
  Index commit;
  std::vector<Entry> entries;  // The entries to append, with consecutive indexes from `prev_index + 1`.
  // The leader's promise that its disk holds all entries up to this index, and that the leader and the receiver form a
  // majority. The receiver may commit these entries once they are on its own disk (promises.cpp). Zero means that there
  // is no new promise.
  Index promised{};
};

// The response to an AppendRequest. A follower sends it only after the entries that it acknowledges are durable.
struct AppendResponse {
  bool rejected = false;
  // If the append was accepted, the follower's log matches and is durable up to this index. If it was rejected, this is
  // the `prev_index` that did not match.
  Index index;
  Index hint_index;  // In a rejection, the largest index at which the follower's log could match the leader's.
  Term hint_term;    // In a rejection, the term of the follower's entry at `hint_index`.
};

// The leader's heartbeat. The responses confirm its leadership for linearizable reads and for CheckQuorum. Neither the
// heartbeat nor its response waits for a disk write.
struct Heartbeat {
  Index commit;  // The leader's commit index, capped at the last entry that this follower is known to hold.
  std::uint64_t read_round = 0;  // The id of this broadcast of heartbeats. Ids increase and are never reused.
  // Every member holds all entries up to this index, so the receiver need not keep them in its log for other members.
  Index released;
  // The leader's commit index. Unlike `commit`, it may be past the end of the follower's log, so it shows the follower
  // how far it lags behind.
  Index leader_commit{};
  // The newest committed entry that each member of the leader's configuration has acknowledged. Only periodic
  // heartbeats carry this list; it is empty in heartbeats that are sent for reads.
  std::vector<Acknowledged> acknowledged{};
};
struct HeartbeatResponse {
  std::uint64_t read_round = 0;  // The `read_round` of the Heartbeat that this message answers.
};

struct VoteRequest {
  bool pre_vote = false;  // True for a pre-vote, which does not raise any member's term (thesis §9.6).
  // True if the campaign is part of a leadership transfer. Voters then answer even if they have recently heard from a
  // leader (thesis §4.2.3).
  bool transfer = false;
  Index last_index;
  Term last_term;
};
struct VoteResponse {
  bool pre_vote = false;
  bool granted = false;
};

// The leader asks this follower to campaign at once (thesis §3.10).
struct TimeoutNow {};

struct Proposal {
  RequestId request;
  SharedBytes payload;
};
// Carries the proposals of a follower's clients to the leader.
struct ForwardedProposals {
  std::vector<Proposal> proposals;
};
// Carries one configuration change (core/membership.hpp) from a follower to the leader.
struct ForwardedChange {
  RequestId request;
  ConfigurationChange change;
};
// Tells a follower that the forwarded `requests` were not appended to the log, and why.
struct ForwardRejected {
  std::vector<RequestId> requests;
  base::Errc reason = base::Errc::not_leader;
};

// Asks the leader for the index that the follower must apply before it serves its queued reads (thesis §6.4).
struct ReadIndexRequest {
  // An id that the follower chooses and the response echoes. The follower never reuses it within one incarnation.
  std::uint64_t tag = 0;
};
struct ReadIndexResponse {
  std::uint64_t tag = 0;
  bool refused = false;
  Index index;
};

// A health report that every member sends to every other member, which replies with a PulseAnswer. replica::SicknessFsm
// handles both messages. They carry no term and never reach the Node.
struct Pulse {
  std::uint64_t round = 0;  // The sequence number of this health report. It increases until the sender restarts.
  NodeId leader{};
  std::vector<NodeId> late{};  // The members that respond to the sender much more slowly than a majority does.
  std::uint32_t write_age_ms = 0;
  std::uint32_t lag_ms = 0;
  base::Symptom symptom = base::Symptom::none;
  bool is_busy = false;
  bool is_in_preferred_zone = false;
};
struct PulseAnswer {
  std::uint64_t round = 0;
};

using MessageBody = std::variant<AppendRequest, AppendResponse, Heartbeat, HeartbeatResponse, VoteRequest, VoteResponse,
                                 TimeoutNow, ForwardedProposals, ForwardedChange, ForwardRejected, ReadIndexRequest,
                                 ReadIndexResponse, Pulse, PulseAnswer>;

[[nodiscard]] inline bool is_of_pulse(const MessageBody& body) {
  return std::holds_alternative<Pulse>(body) || std::holds_alternative<PulseAnswer>(body);
}

// Members report at most this much free log space to the leader. A higher value would change nothing, because the
// leader never has this many bytes of uncommitted entries to send.
inline constexpr std::uint32_t ample_room_bytes = 128U << 20;

// The status that a member attaches to each response to an append, a heartbeat or a vote request.
struct MemberStatus {
  // The number of bytes that the member's log can still take for commands.
  std::uint32_t room_bytes = ample_room_bytes;
  // True from when the member's store is found damaged until a repaired store has caught up.
  bool is_store_damaged = false;
  bool operator==(const MemberStatus&) const = default;
};

[[nodiscard]] inline bool carries_status(const MessageBody& body) {
  return std::holds_alternative<AppendResponse>(body) || std::holds_alternative<HeartbeatResponse>(body) ||
         std::holds_alternative<VoteResponse>(body);
}

struct Message {
  NodeId from;
  NodeId to;
  Term term;  // The sender's current term. In a pre-vote request, it is the term in which the sender would campaign.
  MessageBody body;
  MemberStatus status{};  // The sender's status. It is meaningful only if carries_status(body) is true.
};

}  // namespace whitewater::core
