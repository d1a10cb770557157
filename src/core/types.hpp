// Defines the plain data types that the Raft core, the log and the peer protocol share: entries, hard state and
// configurations. The log (log/format.hpp) and the peer protocol (net/peer/message_codec.hpp) each define their own
// encoding of them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/bytes.hpp"
#include "base/error.hpp"
#include "base/features.hpp"
#include "base/ids.hpp"

namespace whitewater::core {

using base::ClusterId;
using base::Incarnation;
using base::Index;
using base::NodeId;
using base::SharedBytes;
using base::Term;

// The largest payload of one entry. It allows a request of 10 MiB plus its framing.
inline constexpr std::size_t entry_payload_bytes_max = 11UL << 20;
// The payload size that every version of Whitewater accepts. It is enough for etcd's default request limit of 1.5 MiB.
inline constexpr std::size_t ordinary_payload_bytes_max = 2UL << 20;
// The limit on the number of members in one configuration, including learners.
inline constexpr std::size_t configuration_members_max = 64;
// The limit on a member's name, which is the maximum length of a DNS name.
inline constexpr std::size_t member_name_bytes_max = 253;
inline constexpr std::size_t change_reason_bytes_max = 200;

enum class EntryType : std::uint8_t {
  noop = 1,  // The first entry of a new leader. Committing it also commits the entries of earlier terms (thesis §6.4).
  configuration = 2,  // The payload is an encoded Configuration.
  command = 3,        // The payload is a command for the state machine, which is opaque to Raft.
  // EntryType values above `command` are also commands, but in newer formats (base/features.hpp). A version that does
  // not know an entry's type rejects the entry, and any log that contains it.
};
inline constexpr EntryType entry_type_max{base::features.back().entry_type};
// Returns the entry type for an encoded command. It depends only on the command's first byte, which identifies the
// format.
[[nodiscard]] EntryType type_of_command(std::string_view command);
[[nodiscard]] constexpr bool is_command(EntryType type) { return type >= EntryType::command && type <= entry_type_max; }

// Identifies the proposal that created an entry: the member that received the client's request, and that member's
// sequence number. The member answers its client when it applies the entry. The id is {0, 0} for entries that no client
// waits for.
struct RequestId {
  NodeId node;
  // A number that is unique per member, even across restarts, because its upper 24 bits hold the member's incarnation.
  std::uint64_t sequence = 0;
  bool operator==(const RequestId&) const = default;
};

struct Entry {
  Term term;
  Index index;
  EntryType type = EntryType::noop;
  RequestId request;
  SharedBytes payload;
  bool operator==(const Entry&) const = default;
};

// A run of consecutive entries that have the same term. It starts at `first` and ends where the next run starts.
struct TermRun {
  Index first;
  Term term;
  bool operator==(const TermRun&) const = default;
};

// The Raft state that must survive a restart (thesis figure 3.1). It does not include the commit index.
struct HardState {
  Term term;
  NodeId vote;  // The member that got this member's vote in `term`, or zero if it has not voted.
  bool operator==(const HardState&) const = default;
};

struct Member {
  NodeId id;
  // The member's address, or its host name with or without ":port". It is resolved on every dial, and is never used to
  // identify the member.
  std::string name;
  bool operator==(const Member&) const = default;
};

// Describes a member that has announced its shutdown. Its process will exit soon, or has exited.
struct Departure {
  NodeId node;
  // The incarnation of the process that shuts down. A higher incarnation means that the member has restarted.
  Incarnation incarnation;
  // True if the cluster is being scaled in, so that the member must also be removed from the configuration.
  bool is_for_good = false;
  bool operator==(const Departure&) const = default;
};

// The cluster's voters and learners. While `outgoing` is not empty, the configuration is joint (thesis §4.3), and a
// decision needs a majority of `voters` and a majority of `outgoing`. Every list is sorted by id and has no duplicates.
// A learner is in neither list of voters. A voter that is being demoted is in both `outgoing` and `next_learners` until
// the joint configuration is left.
struct Configuration {
  std::vector<Member> voters;
  std::vector<Member> outgoing;
  std::vector<Member> learners;
  std::vector<Member> next_learners{};
  // A human-readable reason for the change that created this configuration. It has at most change_reason_bytes_max
  // bytes.
  std::string reason{};
  bool operator==(const Configuration&) const = default;

  [[nodiscard]] bool is_joint() const { return !outgoing.empty(); }
  [[nodiscard]] bool is_voter(NodeId id) const;  // Returns true if `id` is in `voters` or in `outgoing`.
  [[nodiscard]] bool is_learner(NodeId id) const;
  [[nodiscard]] bool contains(NodeId id) const;
  [[nodiscard]] const Member* find(NodeId id) const;
  // Returns all voters and learners, sorted by id and without duplicates.
  [[nodiscard]] std::vector<Member> members() const;
};

// Returns the configuration with each list of members sorted by id and free of duplicates.
[[nodiscard]] Configuration normalized(Configuration configuration);
[[nodiscard]] std::string encode(const Configuration& configuration);
// Decodes a configuration. Fails with `malformed`, `limit_exceeded` or `unsupported_version`.
[[nodiscard]] base::Result<Configuration> decode_configuration(std::string_view bytes);

[[nodiscard]] std::string describe(const HardState& state);
[[nodiscard]] std::string describe(const Configuration& configuration);

}  // namespace whitewater::core
