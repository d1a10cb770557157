// KvService: etcd's service KV. It makes a KvCall of each request, whatever codec or service it came from. Owned by
// Services; the replica's thread.
#pragma once

#include <cstdint>
#include <memory>

#include "service/call/boundary.hpp"
#include "service/kv/actions.hpp"

namespace whitewater::service {

class KvService {
 public:
  using RangeStream = Stream<kv::RangeRequest, api::Response>;

  KvService(KvOptions options, Host& host, net::MemoryShare& answers) : state_{options, host, answers} {}

  // Range, Put, DeleteRange and Txn. The call takes the content of `request`; both arguments outlive it.
  [[nodiscard]] std::unique_ptr<PendingCall> open(api::Request& request, CallContext& context) {
    return make_call(request, context, RangeForm::message);
  }
  // Range in messages that are short each.
  net::Awaitable<StreamEnd> range_stream(RangeStream* stream, CallContext* context);
  net::Awaitable<Answer<kv::CompactionResponse>> compact(kv::CompactionRequest request, CallContext* context);

  // open() for callers in this process.
  net::Awaitable<Answer<kv::RangeResponse>> range(kv::RangeRequest request, CallContext* context);
  net::Awaitable<Answer<kv::PutResponse>> put(kv::PutRequest request, CallContext* context);
  net::Awaitable<Answer<kv::DeleteRangeResponse>> delete_range(kv::DeleteRangeRequest request, CallContext* context);
  net::Awaitable<Answer<kv::TxnResponse>> txn(kv::TxnRequest request, CallContext* context);

  void set_max_txn_ops(std::size_t count) { state_.options.max_txn_ops = count; }
  // Calls that reached the replica.
  [[nodiscard]] std::uint64_t calls() const { return state_.calls; }
  [[nodiscard]] status::CallSamples& samples() { return state_.samples; }

 private:
  [[nodiscard]] std::unique_ptr<PendingCall> make_call(api::Request& request, CallContext& context, RangeForm form);
  template <class Response>
  net::Awaitable<Answer<Response>> call(api::Request request, CallContext* context);

  KvState state_;
};

}  // namespace whitewater::service
