// A client of KV that takes a gateway's way to the services: on their own thread, or from a network thread.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "api/proto/rpc.pb.h"
#include "catch.hpp"
#include "service/far_services.hpp"

namespace whitewater::service::test {

enum class Threads : std::uint8_t { one, two };

class KvClient {
 public:
  KvClient(const net::Executor& executor, Threads threads, KvOptions options = {}) {
    if (threads == Threads::one) near_ = std::make_unique<SoloServices>(executor, options);
    if (threads == Threads::two) far_ = std::make_unique<FarServices>(executor, options);
  }

  // Between calls the other thread is idle, so a test may look at the services.
  [[nodiscard]] SoloServices& member() {
    return near_ ? *near_ : *far_->ask([](SoloServices& solo) { return &solo; });
  }
  [[nodiscard]] SoloReplica& replica() { return *member().host.solo; }
  [[nodiscard]] Boundary& boundary() { return near_ ? near_->services.boundary() : far_->boundary(); }

  net::Awaitable<OutcomeOrRefusal> call(std::string method, api::Request request) {
    CallContext own = std::exchange(context, {});
    own.clock = {};
    OutcomeOrRefusal outcome =
        co_await await_outcome(boundary().open(*api::find_method("/etcdserverpb.KV/" + method), request, own));
    context.clock = own.clock;
    co_return outcome;
  }
  net::Awaitable<Answer<kv::PutResponse>> put(kv::PutRequest request) {
    return typed<kv::PutResponse>("Put", std::move(request));
  }
  net::Awaitable<Answer<kv::DeleteRangeResponse>> delete_range(kv::DeleteRangeRequest request) {
    return typed<kv::DeleteRangeResponse>("DeleteRange", std::move(request));
  }
  net::Awaitable<Answer<kv::TxnResponse>> txn(kv::TxnRequest request) {
    return typed<kv::TxnResponse>("Txn", std::move(request));
  }
  net::Awaitable<Answer<kv::CompactionResponse>> compact(kv::CompactionRequest request) {
    return typed<kv::CompactionResponse>("Compact", request);
  }
  // As its client reads it, whichever form has crossed the boundary.
  net::Awaitable<boost::system::result<etcdserverpb::RangeResponse, api::Status>> range(kv::RangeRequest request) {
    OutcomeOrRefusal outcome = co_await call("Range", std::move(request));
    read_pairs(outcome);
    if (!outcome) co_return outcome.error();
    std::string bytes;
    if (!outcome->chunks) api::append_response(outcome->header, outcome->response, bytes);
    while (outcome->chunks) {
      const auto chunk = co_await read_chunk(outcome->chunks.get());
      if (!chunk) co_return chunk.error();
      if (chunk->empty()) break;
      bytes += *chunk;
    }
    etcdserverpb::RangeResponse message;
    REQUIRE(message.ParseFromString(bytes));
    co_return message;
  }

  CallContext context;  // for the next call; its clock is that of the last one

 private:
  template <class Response>
  net::Awaitable<Answer<Response>> typed(std::string method, api::Request request) {
    OutcomeOrRefusal outcome = co_await call(std::move(method), std::move(request));
    if (!outcome) co_return outcome.error();
    co_return Reply<Response>{outcome->header, std::get<Response>(std::move(outcome->response))};
  }

  std::unique_ptr<SoloServices> near_;
  std::unique_ptr<FarServices> far_;
};

}  // namespace whitewater::service::test
