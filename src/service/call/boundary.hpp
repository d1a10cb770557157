// Boundary: all that a gateway sees of the services. Only values cross it, and any thread may destroy them. Each owns its
// bytes, or shares bytes that never change. The one value that refers to the store is api::EncodedPairs.
// tools/check_layers.py keeps the headers of the store and of the Raft node out of the gateways.
//
// The Dispatcher implements it for the gateways on the replica's thread, and a RemoteBoundary for those of a network thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "api/request.hpp"
#include "api/response.hpp"
#include "service/call/stream.hpp"
#include "status/router.hpp"

namespace whitewater::service {

// These read values from the store, on the gateway's thread. They refuse the call when a record is damaged. They throw
// operation_aborted when the member stops meanwhile, and base::FatalError when the system fails; the argument is unchanged then.
[[nodiscard]] boost::system::result<std::string, api::Status> read_pairs(api::EncodedPairs&& pairs);
// Before any response is encoded: makes an api::Encoded of api::EncodedPairs.
[[nodiscard]] std::optional<api::Status> read_pairs(api::Response& response);

// A response that is never in memory as a whole. It is read from the store as its client takes it.
class Chunks {
 public:
  using Next = boost::system::result<api::EncodedPairs, api::Status>;

  virtual ~Chunks() = default;
  // Of all chunks together; zero unless the call's context `needs_size`.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Whole fields of the message; empty at its end.
  virtual net::Awaitable<Next> next() = 0;
};

// The next chunk with its values; empty at the end.
net::Awaitable<boost::system::result<std::string, api::Status>> read_chunk(Chunks* chunks);

// A shorter answer is a part of what each call counts for its connection.
inline constexpr std::size_t uncounted_answer_bytes = 1UL << 10;

// Of a unary call.
struct Outcome : Reply<api::Response> {
  [[nodiscard]] bool is_large() const { return chunks || api::memory_bytes(response) > api::plain_response_bytes_max; }

  std::unique_ptr<Chunks> chunks{};  // instead of the header and the response
};
using OutcomeOrRefusal = boost::system::result<Outcome, api::Status>;

// read_pairs() for the response, if there is one. A refusal takes its place.
void read_pairs(OutcomeOrRefusal& outcome);

// A unary call that its caller need not await. Destroying it cancels the call.
class PendingCall {
 public:
  class Listener {
   public:
    virtual ~Listener() = default;
    // Once, perhaps within begin(). It may destroy the call. It must not begin or finish one in this turn, because the
    // replica may be in the middle of its work.
    virtual void on_ready() = 0;
  };

  virtual ~PendingCall() = default;
  virtual void begin(Listener& listener) = 0;
  // After on_ready(). Otherwise the call needs a coroutine after all: finish().
  [[nodiscard]] virtual bool is_done() const = 0;
  virtual net::Awaitable<void> finish() = 0;
  // Once done.
  [[nodiscard]] virtual OutcomeOrRefusal&& take_outcome() = 0;
};

// Takes a call from its beginning to its outcome, for a coroutine.
net::Awaitable<OutcomeOrRefusal> await_outcome(std::unique_ptr<PendingCall> call);

class ClientStream : public Stream<api::Request, api::Response> {
 public:
  // For a message that cannot be read: tells the client why, cancels the method, and throws operation_aborted.
  [[noreturn]] virtual void refuse(const api::Status& refusal) = 0;
};

struct PageRequest {
  status::Page page;
  std::string path;
  std::string body;
  bool is_local = false;  // see net::HttpRequest
};

// What the arguments refer to lives as long as the call.
class Boundary {
 public:
  virtual ~Boundary() = default;

  // Takes the content of `request`, which was decoded for this method. Notes the stages of a write in `context`.
  [[nodiscard]] virtual std::unique_ptr<PendingCall> open(const api::Method& method, api::Request& request,
                                                          CallContext& context) = 0;
  // For a method that gives a stream.
  virtual net::Awaitable<StreamEnd> stream(const api::Method* method, ClientStream* client, CallContext* context) = 0;
  virtual net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context) = 0;
  // Counts a call that the gateway has refused itself.
  virtual void note_refusal(const api::Method& method, api::GrpcCode code) = 0;
};

}  // namespace whitewater::service
