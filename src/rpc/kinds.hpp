// The table of all calls between members outside of Raft. A call is one request and one answer on the discovery channel;
// docs/internals/wire-protocol.md has their bytes. A new call needs a row here and a handler (Dispatcher::serve). Pure.
#pragma once

#include <cstdint>
#include <string>

#include "base/time.hpp"

namespace whitewater::rpc {

// Who may ask. Each includes the conditions of the one before.
enum class Caller : std::uint8_t {
  anybody,       // that passes the handshake, and with it the members' TLS
  same_cluster,  // a new or a damaged member may be missing from the receiver's configuration
  member,        // of the receiver's configuration
};

inline constexpr std::uint8_t message_format = 2;

struct Kind {
  std::uint8_t number;
  std::uint8_t answer_number;
  std::uint16_t protocol;  // the first peer protocol that has it
  Caller caller;
  base::Duration timeout = base::milliseconds(1500);  // for the answer

  // The two bytes that a request and its answer begin with.
  [[nodiscard]] std::string head() const { return {message_format, static_cast<char>(number)}; }
  [[nodiscard]] std::string answer_head() const { return {message_format, static_cast<char>(answer_number)}; }
  bool operator==(const Kind&) const = default;
};

inline constexpr Kind hello{1, 65, 1, Caller::anybody};
inline constexpr Kind prepare{2, 66, 1, Caller::anybody};
inline constexpr Kind commit{3, 66, 1, Caller::anybody};
inline constexpr Kind abort{4, 66, 1, Caller::anybody};
inline constexpr Kind goodbye{5, 66, 1, Caller::anybody};
inline constexpr Kind removal{6, 67, 2, Caller::member};
inline constexpr Kind lease{7, 68, 3, Caller::member};
inline constexpr Kind attributes{8, 8, 4, Caller::same_cluster};
inline constexpr Kind assign{9, 0, 4, Caller::same_cluster};  // has no answer
inline constexpr Kind usage{10, 70, 7, Caller::member};
inline constexpr Kind standby_order{11, 71, 8, Caller::member};
inline constexpr Kind forwarded{12, 72, 8, Caller::member};
// The receiver probes the source, which may be silent.
inline constexpr Kind reach{13, 73, 11, Caller::member, base::seconds(15)};
inline constexpr Kind index_full{14, 74, 13, Caller::member};
inline constexpr Kind load{15, 75, 13, Caller::member};  // `usage` with the writes that were tried, and with bytes
inline constexpr Kind renewal{16, 76, 14, Caller::member};
inline constexpr Kind slow_requests{17, 77, 15, Caller::member};
// Has a frame type of its own instead of a head. The receiver may have to read from a busy disk.
inline constexpr Kind repair{0, 0, 5, Caller::same_cluster, base::seconds(8)};

}  // namespace whitewater::rpc
