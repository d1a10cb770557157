// What members say to each other. Any message may be lost, duplicated, delayed without bound or reordered; the core
// stays safe. The transport drops a message whose sender, receiver or cluster is not the one it was meant for.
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

// Bounds of one message; the codec refuses more.
inline constexpr std::size_t message_entries_max = 4096;
inline constexpr std::size_t message_payload_bytes_max = 4UL << 20;  // unless it has only one payload
// No election reaches a term this large: it is damage. A member that took it over could never campaign again.
inline constexpr Term term_max{1UL << 62};

// Leader to follower (thesis §3.5). Empty `entries` carry the commit index or probe for a match.
struct AppendRequest {
  Index prev_index;
  Term prev_term;
  Index commit;
  std::vector<Entry> entries;  // contiguous, from prev_index + 1
  // The leader's disk holds the entries up to here, and with the receiver's it is a majority (promises.cpp). Zero: no news.
  Index promised{};
};

// Sent only once what it acknowledges is durable.
struct AppendResponse {
  bool rejected = false;
  Index index;  // accepted: everything up to here matches and is durable; rejected: the prev_index that did not match
  Index hint_index;  // rejected: the largest index at which the follower could match
  Term hint_term;    // rejected: its term there
};

// Never waits for a disk. Proves leadership for reads and CheckQuorum.
struct Heartbeat {
  Index commit;                  // already cut to what this follower is known to hold
  std::uint64_t read_round = 0;  // of this broadcast; grows, never reused
  Index released;                // every member holds all entries up to here, so nobody will ask another's log for them
  Index leader_commit{};         // the leader's own commit index: tells a follower how far it is behind
  // What every member of the leader's configuration has acknowledged. Sent with the periodic heartbeats, empty in those
  // of read rounds.
  std::vector<Acknowledged> acknowledged{};
};
struct HeartbeatResponse {
  std::uint64_t read_round = 0;  // echoes the Heartbeat
};

struct VoteRequest {
  bool pre_vote = false;  // thesis §9.6: asks without raising anybody's term
  bool transfer = false;  // the old leader asked for it: stickiness does not apply (thesis §4.2.3)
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
// A follower hands its clients' proposals to the leader.
struct ForwardedProposals {
  std::vector<Proposal> proposals;
};
// The same for a change of the configuration (core/membership.hpp), one at a time.
struct ForwardedChange {
  RequestId request;
  ConfigurationChange change;
};
// The leader did not append them; their clients get the reason.
struct ForwardRejected {
  std::vector<RequestId> requests;
  base::Errc reason = base::Errc::not_leader;
};

// A follower asks for the index that it must have applied before it serves its queued reads (thesis §6.4).
struct ReadIndexRequest {
  std::uint64_t tag = 0;  // the follower's own, never reused within its incarnation
};
struct ReadIndexResponse {
  std::uint64_t tag = 0;
  bool refused = false;
  Index index;
};

// Between any two members, for replica::SicknessFsm. Neither has a term, and neither reaches the Node.
struct Pulse {
  std::uint64_t round = 0;  // grows within one run of the sender
  NodeId leader{};
  std::vector<NodeId> late{};  // they answer the sender clearly later than a majority does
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

// More room than a leader ever leaves uncommitted.
inline constexpr std::uint32_t ample_room_bytes = 128U << 20;

// What a member says of itself in each answer to an append, a heartbeat or a request for its vote.
struct MemberStatus {
  std::uint32_t room_bytes = ample_room_bytes;  // in its log, for commands
  bool is_store_damaged = false;                // until a mended one has caught up
  bool operator==(const MemberStatus&) const = default;
};

[[nodiscard]] inline bool carries_status(const MessageBody& body) {
  return std::holds_alternative<AppendResponse>(body) || std::holds_alternative<HeartbeatResponse>(body) ||
         std::holds_alternative<VoteResponse>(body);
}

struct Message {
  NodeId from;
  NodeId to;
  Term term;  // the sender's; for a pre-vote request the term it would campaign in
  MessageBody body;
  MemberStatus status{};  // only where carries_status()
};

}  // namespace whitewater::core
