// KvService: etcd's service KV, one method for each call, whatever codec it came through. Holds the order in which a
// call is checked, taken through the replica and answered; the rules themselves are kv's. Owned by Services; reactor
// thread.
#pragma once

#include <cstdint>
#include <memory>

#include "api/response.hpp"
#include "kv/types.hpp"
#include "service/call/call.hpp"
#include "service/call/stream.hpp"
#include "service/host.hpp"
#include "service/kv/pair_reader.hpp"
#include "service/kv/txn_reader.hpp"

namespace whitewater::service {

struct KvOptions {
  std::size_t max_request_bytes = 1'572'864;  // etcd's default, measured as protobuf
  std::size_t max_txn_ops = 128;
  PairLimits pairs = {};
};

// `pairs` has the keys and values of an answer that is not short; then `more` is not known yet.
struct RangeAnswer : kv::RangeResponse {
  std::unique_ptr<PairReader> pairs;
};

class KvService {
 public:
  using RangeStream = Stream<kv::RangeRequest, api::RangeStreamResponse>;

  // `answers` counts what answers hold while they are made.
  KvService(KvOptions options, Host& host, net::MemoryShare& answers)
      : options_(options), host_(host), answers_(answers), txns_(answers) {}

  net::Awaitable<Answer<RangeAnswer>> open_range(kv::RangeRequest request, CallContext* context);
  // All of it in memory: for callers in this process, which ask for a few keys.
  net::Awaitable<Answer<kv::RangeResponse>> range(kv::RangeRequest request, CallContext* context);
  // The same as open_range(), in messages that are short each.
  net::Awaitable<StreamEnd> range_stream(RangeStream* stream, CallContext* context);
  net::Awaitable<Answer<kv::PutResponse>> put(kv::PutRequest request, CallContext* context);
  net::Awaitable<Answer<kv::DeleteRangeResponse>> delete_range(kv::DeleteRangeRequest request, CallContext* context);
  net::Awaitable<Answer<kv::TxnResponse>> txn(kv::TxnRequest request, CallContext* context);
  net::Awaitable<Answer<kv::CompactionResponse>> compact(kv::CompactionRequest request, CallContext* context);

  void set_max_txn_ops(std::size_t count) { options_.max_txn_ops = count; }
  // Calls that reached the replica.
  [[nodiscard]] std::uint64_t calls() const { return calls_; }

 private:
  friend class DirectCall;

  // What a write may be refused for before it is proposed.
  struct Needs {
    std::string_view call;  // the rights for it
    bool space = false;     // on the volume
  };
  // What keeps a permitted write from going to the replica at once.
  enum class Obstacle : std::uint8_t { none, no_space, no_memory, unknown_answer_size };
  [[nodiscard]] Obstacle obstacle_to(const kv::Command& command, Needs needs) const;
  // In etcd's order, so that the first error reported is the same.
  template <class Request, class... Limits>
  [[nodiscard]] std::optional<api::Status> refusal_of(const Request& request, Limits... limits);
  template <class Response, class Request>
  net::Awaitable<Answer<Response>> write(Request request, Needs needs, CallContext* context);
  net::Awaitable<Answer<RangeAnswer>> read(kv::RangeRequest request, CallContext* context, bool is_whole);
  net::Awaitable<Answer<kv::TxnResponse>> read_txn(kv::TxnRequest request, CallContext* context);
  template <class Response>
  [[nodiscard]] Answer<Response> reply(Response response);

  KvOptions options_;
  Host& host_;
  net::MemoryShare& answers_;
  TxnReader txns_;
  std::uint64_t calls_ = 0;
};

}  // namespace whitewater::service
