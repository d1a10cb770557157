// One call of a client, sent to one endpoint after the other as long as that is safe. Blocking; any thread.
#pragma once

#include <cstdint>
#include <string>

#include "client/endpoint.hpp"
#include "client/messages.hpp"

namespace whitewater::client {

inline constexpr const char* not_etcds_answer = "the answer is not that of etcd's API";
// Follows the problem when nobody has answered.
inline constexpr const char* advice_on_endpoints =
    "\n  Is a member running there? --endpoints or WHITEWATER_ENDPOINTS names others.";

enum class Fate : std::uint8_t {
  done,
  unreachable,  // no endpoint could be connected to, or a read found none that answers
  refused,      // the server answered with an error; nothing was changed
  unknown,      // a write was sent and no clear answer came
};

struct Outcome {
  Fate fate = Fate::done;
  std::string body{};                 // when it is done
  std::string problem{};              // one line otherwise
  bool is_retryable = false;          // no endpoint serves it now; nothing was changed
  bool is_explained = false;          // the problem has its next step
  std::optional<api::Error> error{};  // Set if the last server that was asked has answered with one of etcd's errors.
  bool is_unknown_path = false;       // The server has no such page, usually because it runs an earlier version.

  [[nodiscard]] bool is_done() const { return fate == Fate::done; }
};

// A read may always go to the next endpoint, a write only if the last one certainly did nothing with it.
[[nodiscard]] Outcome call(const Target& target, const Request& request, Clock::time_point deadline);
// A method of the API, within the target's time-out. message_in() reads the body.
[[nodiscard]] inline Outcome call(const Target& target, Method method, const Message& request) {
  return call(target, request_of(method, request), target.deadline());
}
// Sends a read as JSON, and by gRPC if that brings no answer of the API: etcd's gateway may be off or on another port, and
// it refuses a client certificate where there are users. `endpoint` then speaks the protocol that the outcome came by.
[[nodiscard]] Outcome call_in_either_protocol(Endpoint& endpoint, const Request& request, Clock::time_point deadline);

// A request that a member accepts only from its own machine or pod, for the member behind the endpoint. It goes by the
// member's local socket. If the member runs elsewhere, or the caller is known by its certificate, it goes over the
// network (status::Door). The request's path has a query.
[[nodiscard]] Outcome call_beside(const Target& target, const Request& request, Clock::time_point deadline);

}  // namespace whitewater::client
