// This file defines the strongly typed integers of the Raft protocol. They do not convert implicitly to each other or
// to a plain integer; use `.value` for that.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <string>

namespace whitewater::base {

template <class Tag>
struct StrongId {
  std::uint64_t value = 0;

  constexpr StrongId() = default;
  constexpr explicit StrongId(std::uint64_t v) : value(v) {}
  constexpr auto operator<=>(const StrongId&) const = default;
  [[nodiscard]] constexpr bool is_zero() const { return value == 0; }
};

// A StrongId that also supports incrementing, decrementing and subtraction, such as Term and Index.
template <class Tag>
struct StrongCounter : StrongId<Tag> {
  using StrongId<Tag>::StrongId;
  constexpr auto operator<=>(const StrongCounter&) const = default;
  [[nodiscard]] constexpr StrongCounter next() const { return StrongCounter(this->value + 1); }
  [[nodiscard]] constexpr StrongCounter prev() const { return StrongCounter(this->value - 1); }
  constexpr StrongCounter operator+(std::uint64_t n) const { return StrongCounter(this->value + n); }
  constexpr StrongCounter operator-(std::uint64_t n) const { return StrongCounter(this->value - n); }
  constexpr std::uint64_t operator-(StrongCounter other) const { return this->value - other.value; }
};

using Term = StrongCounter<struct TermTag>;  // A Raft term. It is 0 before the first election.
// A position in the Raft log. The first entry has index 1, and 0 means "none".
using Index = StrongCounter<struct IndexTag>;
using NodeId = StrongId<struct NodeIdTag>;  // A member's id, chosen at random once per data directory. 0 means "none".
using ClusterId = StrongId<struct ClusterIdTag>;
using Incarnation = StrongCounter<struct IncarnationTag>;  // A counter that increases by one at each start of a member.
using RunId = StrongId<struct RunTag>;  // A random id for one run of a member's process. It is never stored on disk.

// Formats `value` as 16 lower-case hexadecimal digits, as etcdctl prints member ids.
[[nodiscard]] std::string to_hex(std::uint64_t value);
template <class Tag>
[[nodiscard]] std::string to_hex(StrongId<Tag> id) {
  return to_hex(id.value);
}

}  // namespace whitewater::base

template <class Tag>
struct std::hash<whitewater::base::StrongId<Tag>> {
  std::size_t operator()(whitewater::base::StrongId<Tag> id) const noexcept {
    return std::hash<std::uint64_t>{}(id.value);
  }
};
template <class Tag>
struct std::hash<whitewater::base::StrongCounter<Tag>> {
  std::size_t operator()(whitewater::base::StrongCounter<Tag> id) const noexcept {
    return std::hash<std::uint64_t>{}(id.value);
  }
};
