// Boundary is the only interface through which the gRPC and HTTP gateways reach the services. Only values pass through
// it, and any thread may destroy them. Each value owns its bytes or shares immutable bytes. api::EncodedPairs is the
// only one that refers to the store. tools/check_layers.py keeps the gateways from including the headers of the store
// and of the Raft node.
//
// Dispatcher implements the interface for gateways on the replica's thread, and RemoteBoundary implements it for
// gateways on a network thread.
#pragma once

#include <memory>
#include <optional>
#include <string>

#include "api/request.hpp"
#include "api/response.hpp"
#include "service/call/stream.hpp"
#include "status/router.hpp"

namespace whitewater::service {

// The read_pairs() functions run on the gateway's thread, and load the values that a response still needs from the
// store. They return an error if a record is damaged. They throw operation_aborted if the member stops during the read,
// and base::FatalError on a system failure. After an exception the argument is unchanged.
[[nodiscard]] boost::system::result<std::string, api::Status> read_pairs(api::EncodedPairs&& pairs);
// If `response` holds api::EncodedPairs, loads their values and replaces them with an api::Encoded. Call this before
// encoding any response.
[[nodiscard]] std::optional<api::Status> read_pairs(api::Response& response);

// A large response that is never held in memory in full. It is read from the store in chunks, as fast as the client
// receives them.
class Chunks {
 public:
  using Next = boost::system::result<api::EncodedPairs, api::Status>;

  virtual ~Chunks() = default;
  // Returns the total size of all chunks. Returns zero unless `needs_size` is set in the call's context.
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Returns the next chunk, which consists of complete protobuf fields. An empty chunk marks the end of the message.
  virtual net::Awaitable<Next> next() = 0;
};

// Fetches the next chunk, loads its values from the store, and returns the encoded bytes. Returns an empty string after
// the last chunk.
net::Awaitable<boost::system::result<std::string, api::Status>> read_chunk(Chunks* chunks);

// A response up to this size is not charged to the memory budget for responses. Every call already reserves a fixed
// amount of memory on its connection, which is enough for such a response.
inline constexpr std::size_t uncounted_answer_bytes = 1UL << 10;

// The result of a successful unary call.
struct Outcome : Reply<api::Response> {
  [[nodiscard]] bool is_large() const { return chunks || api::memory_bytes(response) > api::plain_response_bytes_max; }

  // If this is set, the chunks make up the whole response, and the `header` and `response` fields are unused.
  std::unique_ptr<Chunks> chunks{};
};
using OutcomeOrRefusal = boost::system::result<Outcome, api::Status>;

// Calls read_pairs() on the response if `outcome` holds one. If that fails, `outcome` is replaced with the error.
void read_pairs(OutcomeOrRefusal& outcome);

// A unary call in progress. It notifies a listener, so that its caller needs no coroutine. Destroying the object
// cancels the call.
class PendingCall {
 public:
  class Listener {
   public:
    virtual ~Listener() = default;
    // Called once, when the call is done or needs finish(). That may happen inside begin(). The listener may destroy
    // the call.
    //
    // The listener must defer any begin() or finish() to a later reactor turn. The replica may be the caller of
    // on_ready(), and the replica is not reentrant.
    virtual void on_ready() = 0;
  };

  virtual ~PendingCall() = default;
  virtual void begin(Listener& listener) = 0;
  // Returns true if the outcome is available. Call this after on_ready(). If it returns false, the caller must co_await
  // finish().
  [[nodiscard]] virtual bool is_done() const = 0;
  virtual net::Awaitable<void> finish() = 0;
  // Returns the outcome. Call this only when the call is done.
  [[nodiscard]] virtual OutcomeOrRefusal&& take_outcome() = 0;
};

// Starts `call`, waits until it is done, and returns its outcome. This adapts a PendingCall for use in a coroutine.
net::Awaitable<OutcomeOrRefusal> await_outcome(std::unique_ptr<PendingCall> call);

class ClientStream : public Stream<api::Request, api::Response> {
 public:
  // Rejects a request message that cannot be parsed. It sends `refusal` to the client, cancels the method, and throws
  // operation_aborted.
  [[noreturn]] virtual void refuse(const api::Status& refusal) = 0;
};

struct PageRequest {
  status::Page page;
  std::string path;
  std::string body;
  bool is_local = false;  // True if the request arrived on the member's local Unix socket (see net::HttpRequest).
};

// The interface through which the gateways call the services. Everything that is passed by pointer or reference must
// stay alive until the call ends.
class Boundary {
 public:
  virtual ~Boundary() = default;

  // Creates a unary call. `request` must have been decoded for `method`, and the call moves its content out. For a
  // write, the call records the time of each stage in `context`.
  [[nodiscard]] virtual std::unique_ptr<PendingCall> open(const api::Method& method, api::Request& request,
                                                          CallContext& context) = 0;
  // Runs a method that responds with a stream.
  virtual net::Awaitable<StreamEnd> stream(const api::Method* method, ClientStream* client, CallContext* context) = 0;
  virtual net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context) = 0;
  // Updates the call metrics for a call that the gateway has refused itself, without passing it to the services.
  virtual void note_refusal(const api::Method& method, api::GrpcCode code) = 0;
};

}  // namespace whitewater::service
