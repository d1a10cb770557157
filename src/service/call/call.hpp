// What every method of a service takes beside its request, and what it returns. Requests, answers and contexts hold
// values alone, so that a client's connection may live on another thread than the replica. A call is cancelled as every
// coroutine is: by its caller, which ends the wait that the call is in.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "api/errors.hpp"
#include "api/response_header.hpp"
#include "base/flow.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "net/origin.hpp"
#include "net/reactor.hpp"
#include "replica/stage_times.hpp"

namespace whitewater::service {

// When a call passed each stage.
struct StageClock {
  base::Instant received;  // the last byte of the request was read
  base::Instant parsed;
  std::optional<base::Instant> confirmed;  // a majority has confirmed that a read sees the newest state
  // What went through the log, also where it was refused there.
  struct Logged {
    replica::StageTimes times;
    base::Instant applied;
  };
  std::optional<Logged> logged;
};

struct Caller {
  std::shared_ptr<const net::Origin> origin{};  // null: not known
  std::string token{};
  // Who that is, once the Guard has checked it. A call keeps its identity, also when its token expires meanwhile.
  kv::Actor actor{};
  // Another site's page has sent the request over a connection with a certificate. `origin` lacks what that proves.
  bool borrows_certificate = false;
  base::Flow flow{};  // set by the dispatcher
  // Its client is etcd's Go library, which repeats refused calls and opens ended streams again.
  bool repeats_calls = false;
};

[[nodiscard]] inline bool is_member(const Caller& caller) { return caller.origin && caller.origin->is_member; }

struct CallContext {
  StageClock clock;
  std::optional<base::Instant> deadline;  // as the caller states it
  std::optional<base::Duration> timeout;  // what the deadline was made of
  Caller caller;
  bool requires_leader = false;  // metadata "hasleader": a stream ends while there is none
  bool is_resumed = false;       // such a stream may begin without one, because this member has just ended it
  // The gateway does that itself, which is cheaper than a timer for each call. Otherwise the dispatcher does.
  bool is_cancelled_at_deadline = false;
  bool needs_size = false;        // of a long answer, before its first byte
  std::size_t request_bytes = 0;  // of a unary call, as it was received
  std::uint32_t request_crc = 0;  // of the same bytes, if its caller repeats_calls
  bool is_remote = false;         // the gateway is on a network thread
};

// For a call that one service makes to another on behalf of its own caller.
[[nodiscard]] inline CallContext on_behalf_of(const Caller& caller) {
  CallContext context;
  context.clock.received = net::now();
  context.caller = caller;
  return context;
}

template <class Response>
struct Reply {
  api::ResponseHeader header;
  Response response;
  // In a stream: the method writes its next response at once, and waits for the client then.
  bool is_followed = false;
};

// A refusal is what the client is told.
template <class Response>
using Answer = boost::system::result<Reply<Response>, api::Status>;

// etcd's Go client ends a watch for good when the stream, or the login for it, is refused with one of etcd's own texts.
// It tries again after any other text with the code Unavailable.
[[nodiscard]] inline api::Status to_be_repeated(api::Status refusal) {
  refusal.code = api::GrpcCode::unavailable;
  refusal.message += "; try again";
  return refusal;
}

// The only words after which etcd's Go client repeats every unary call, also a write. Nothing of the call may have taken effect.
// That client repeats no RangeStream, so for a stream the gateway says the same in the terms of HTTP/2, which gRPC itself acts on.
[[nodiscard]] inline api::Status not_begun() {
  return {api::GrpcCode::unavailable, "there is no connection available"};
}

}  // namespace whitewater::service
