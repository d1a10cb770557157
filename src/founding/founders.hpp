// FounderSet: the members that found a cluster together, and the two numbers that follow from it. Every founder derives
// the same cluster id and the same first log entry from the same set, so that committing it twice changes nothing
// (docs/decisions/0005). Pure values. Does not decide whether to found.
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
inline constexpr std::size_t advertise_bytes_max =
    core::member_name_bytes_max;  // host:port, as the configuration holds it

struct Founder {
  std::string name;  // "whitewater-0", or what its machine is called
  base::NodeId node_id;
  std::string advertise;  // "host:port"; becomes core::Member::name, resolved on every dial
  bool operator==(const Founder&) const = default;
};

// Founders are in the order of their names (is_name_before); the first one coordinates.
struct FounderSet {
  std::string token;
  // The coordinator's incarnation (upper 32 bits), and when it prepared the set in seconds since 1970, or a second more
  // than its attempt before. Earlier versions count from 1 instead. Not hashed.
  std::uint64_t attempt = 0;
  std::vector<Founder> founders;
  bool operator==(const FounderSet&) const = default;

  [[nodiscard]] bool empty() const { return founders.empty(); }
  [[nodiscard]] const Founder* find(base::NodeId id) const;
  [[nodiscard]] base::NodeId coordinator() const;  // zero for an empty set
};

// The token under which a member founds. That of restored data names its origin, so members with different data never
// agree, whatever their versions. Without an origin it is `token` itself.
[[nodiscard]] std::string founding_token(const std::string& token, const std::string& origin);
// The origin in a founding token that was made from `token`, which may be empty. Nothing for any other text.
[[nodiscard]] std::optional<std::string> origin_in(std::string_view founding, const std::string& token);

// When the set was prepared, in seconds since 1970, equal for all founders; 0: by an earlier version, which does not
// say.
[[nodiscard]] std::uint32_t founding_time(const FounderSet& set);
// First 64 bits (big-endian, never 0) of SHA-256 over token and every founder's name, id and address.
[[nodiscard]] std::uint64_t set_hash(const FounderSet& set);
// The same over the token and every name and id, whatever their order. Members compare this hash, because they may know
// each other's addresses in different forms.
[[nodiscard]] std::uint64_t member_hash(const FounderSet& set);
// First 64 bits (big-endian, never 0) of SHA-256(length of token ‖ token ‖ node ids sorted, 8 bytes big-endian each).
[[nodiscard]] base::ClusterId cluster_id_of(const FounderSet& set);
// The payload of entry 1: every founder is a voter.
[[nodiscard]] core::Configuration configuration_of(const FounderSet& set);
// Same names and node ids in the same order; addresses and attempt may differ.
[[nodiscard]] bool has_same_members(const FounderSet& a, const FounderSet& b);
// By stem, then by number: whitewater-2 stands before whitewater-10.
[[nodiscard]] bool is_name_before(std::string_view a, std::string_view b);
// The names are <stem>-first, <stem>-(first + 1) and so on.
[[nodiscard]] bool counts_from(const FounderSet& set, std::uint32_t first);
// Empty text when the set is one: names distinct and in order, node ids distinct and non-zero, addresses valid.
// Otherwise the reason. Which names may found is for the BootstrapFsm to say.
[[nodiscard]] std::string refusal_of(const FounderSet& set);

// For the meta record and for PREPARE; bounded by `founder_set_bytes_max`.
inline constexpr std::size_t founder_set_bytes_max = 48UL << 10;
[[nodiscard]] std::string encode(const FounderSet& set);
// malformed, limit_exceeded or unsupported_version.
[[nodiscard]] base::Result<FounderSet> decode_founder_set(std::string_view bytes);

}  // namespace whitewater::founding
