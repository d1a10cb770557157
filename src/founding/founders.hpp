// A FounderSet lists the initial members ("founders") that bootstrap a cluster together. Every initial member derives
// the same cluster id and the same first log entry from the same set, so committing a set twice changes nothing
// (docs/decisions/0005). This header holds only values and pure functions, and does not decide whether to bootstrap.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "core/types.hpp"
#include "discovery/candidate.hpp"

namespace whitewater::founding {

inline constexpr std::size_t founders_max = core::configuration_members_max;
using discovery::token_bytes_max;
// The Raft configuration stores the advertised "host:port" as the member's name, so both have the same limit.
inline constexpr std::size_t advertise_bytes_max = core::member_name_bytes_max;

struct Founder {
  std::string name;  // The member's name, such as "whitewater-0" or the machine's host name.
  base::NodeId node_id;
  // The member's advertised "host:port". It becomes core::Member::name, and is resolved again for every connection
  // attempt.
  std::string advertise;
  bool operator==(const Founder&) const = default;
};

// The initial members of a cluster, sorted by name (see is_name_before). The first member coordinates the bootstrap.
struct FounderSet {
  std::string token;
  // Orders the bootstrap attempts of the first member in `founders`, which coordinates the bootstrap. The upper 32 bits
  // count that member's starts. The lower 32 bits are the Unix time in seconds, adjusted so that every attempt gets a
  // higher number. Earlier versions store a plain counter there. set_hash() and member_hash() ignore this field.
  std::uint64_t attempt = 0;
  std::vector<Founder> founders;
  bool operator==(const FounderSet&) const = default;

  [[nodiscard]] bool empty() const { return founders.empty(); }
  [[nodiscard]] const Founder* find(base::NodeId id) const;
  // Returns the id of the first member, which coordinates the bootstrap, or zero if the set is empty.
  [[nodiscard]] base::NodeId coordinator() const;
};

// Returns the token that members compare during the bootstrap. It combines the configured `token` with `origin`, the
// hash of the member's restored data, and is just `token` if `origin` is empty. Members bootstrap together only if
// their tokens are equal, so they must hold the same restored data. This also keeps out older Whitewater versions that
// know nothing about restores.
[[nodiscard]] std::string founding_token(const std::string& token, const std::string& origin);
// The inverse of founding_token(). Given its result `founding` and the plain `token`, returns the hash of the restored
// data, or an empty string if there is no restored data. Returns nullopt if `founding` was made from a different token.
[[nodiscard]] std::optional<std::string> origin_in(std::string_view founding, const std::string& token);

// Returns the Unix time in seconds at which the bootstrap with the initial members `set` began. All initial members get
// the same result. Returns 0 if an earlier version began the bootstrap, because those versions record no time.
[[nodiscard]] std::uint32_t founding_time(const FounderSet& set);
// Returns the first 64 bits (big-endian, never 0) of the SHA-256 of the token and of every initial member's name, id
// and address.
[[nodiscard]] std::uint64_t set_hash(const FounderSet& set);
// Returns a hash like set_hash(), but only of the token and the members' names and ids, regardless of their order.
// Members compare this hash, because they may know each other's addresses in different forms.
[[nodiscard]] std::uint64_t member_hash(const FounderSet& set);
// Returns the id of the cluster that `set` bootstraps. The id is the first 64 bits (big-endian, never 0) of
// SHA-256(length of token ‖ token ‖ sorted node ids, 8 bytes big-endian each).
[[nodiscard]] base::ClusterId cluster_id_of(const FounderSet& set);
// Returns the Raft configuration for log entry 1, in which every initial member is a voter.
[[nodiscard]] core::Configuration configuration_of(const FounderSet& set);
// Returns true if both sets have the same names and node ids in the same order. Their addresses and `attempt` may
// differ.
[[nodiscard]] bool has_same_members(const FounderSet& a, const FounderSet& b);
// Orders names by the part before the ordinal, and then numerically by ordinal, so whitewater-2 comes before
// whitewater-10.
[[nodiscard]] bool is_name_before(std::string_view a, std::string_view b);
// Returns true if the names in `set` share one prefix and have the consecutive ordinals `first`, `first` + 1 and so on.
[[nodiscard]] bool counts_from(const FounderSet& set, std::uint32_t first);
// Returns an empty string if the set is valid, and otherwise the reason why it is not. A valid set has distinct and
// sorted names, distinct and non-zero node ids, and valid addresses. FoundingFsm separately decides which names may
// bootstrap a cluster.
[[nodiscard]] std::string refusal_of(const FounderSet& set);

// The size limit of an encoded FounderSet, which is stored in the meta record and sent in PREPARE.
inline constexpr std::size_t founder_set_bytes_max = 48UL << 10;
[[nodiscard]] std::string encode(const FounderSet& set);
// Decodes the result of encode(). Fails with `malformed`, `limit_exceeded` or `unsupported_version`.
[[nodiscard]] base::Result<FounderSet> decode_founder_set(std::string_view bytes);

}  // namespace whitewater::founding
