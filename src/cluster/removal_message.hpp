// This header defines the request and the reply by which members coordinate a removal that an operator has ordered
// (docs/decisions/0009), and their codec. The messages travel on the discovery channel, between members that speak at
// least peer protocol 2.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"

namespace whitewater::cluster {

enum class RemovalStep : std::uint8_t {
  // Asks the leader whether it would agree to remove the member Removal::node from the cluster. This changes nothing.
  check = 1,
  // Tells the member that is being removed to finish its clients' requests within `limit`, and then to request its
  // removal.
  leave = 2,
  remove = 3,  // Asks the leader to remove the sender, which no longer serves any client.
};

struct Removal {
  RemovalStep step = RemovalStep::check;
  base::NodeId node;  // The member that is being removed.
  // The time limit for removing the member `node` from the cluster. It is sent in whole milliseconds and is at most
  // removal_limit_max.
  base::Duration limit{0};
  bool operator==(const Removal&) const = default;
};

struct RemovalReply {
  base::Errc refusal{};  // The reason why the receiver refused the request, or 0 on success.
  bool operator==(const RemovalReply&) const = default;
};

inline constexpr base::Duration removal_limit_max = base::seconds(3600);

[[nodiscard]] std::string encode(const Removal& removal);
[[nodiscard]] std::string encode(const RemovalReply& reply);
// Each decoder fails with `malformed` unless the bytes are a valid message of the type that it returns.
[[nodiscard]] base::Result<Removal> decode_removal(std::string_view bytes);
[[nodiscard]] base::Result<RemovalReply> decode_removal_reply(std::string_view bytes);

}  // namespace whitewater::cluster
