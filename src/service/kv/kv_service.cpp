#include "service/kv/kv_service.hpp"

#include <utility>

#include "base/protobuf.hpp"
#include "kv/check.hpp"
#include "kv/range_read.hpp"
#include "service/kv/kv_call.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration physical_compaction_limit = base::seconds(6);

// etcd's words. Kubernetes goes back to Range on this code.
std::optional<api::Status> refusal_of_stream(const kv::RangeRequest& request) {
  if (!kv::is_read_in_order(request)) {
    return api::Status{api::GrpcCode::unimplemented, "RangeStream does not support custom sort orders"};
  }
  const bool is_filtered = request.min_mod_revision != 0 || request.max_mod_revision != 0 ||
                           request.min_create_revision != 0 || request.max_create_revision != 0;
  if (is_filtered) {
    return api::Status{api::GrpcCode::unimplemented, "RangeStream does not support revision filters"};
  }
  return std::nullopt;
}

// Each message of a RangeStream has a range response as its only field.
Reply<api::Response> stream_message(api::EncodedPairs range) {
  std::string field;
  base::append_length(field, 1, range.size_bytes());
  range.prepend(field);
  return {{}, std::move(range)};
}

// A transaction counts with what it means to do: its first branch, or the second if that is empty. Nested ones do not count.
template <class Request>
void sample(status::CallSamples& samples, const Request& request, bool is_nested = false) {
  if constexpr (std::is_same_v<Request, kv::RangeRequest>) {
    samples.on_read(request.key);
  } else if constexpr (std::is_same_v<Request, kv::PutRequest>) {
    samples.on_write(request.key, request.key.size() + request.value.size());
  } else if constexpr (std::is_same_v<Request, kv::DeleteRangeRequest>) {
    samples.on_write(request.key, 0);
  } else if constexpr (std::is_same_v<Request, kv::TxnRequest>) {
    if (is_nested) return;
    for (const kv::RequestOp& operation : request.success.empty() ? request.failure : request.success) {
      std::visit([&](const auto& one) { sample(samples, one, true); }, operation.op);
    }
  }
}

}  // namespace

std::unique_ptr<PendingCall> KvService::make_call(api::Request& request, CallContext& context, RangeForm form) {
  const auto read = [&](auto&... what) {
    return std::make_unique<KvCall>(state_, context, std::in_place_type<ReadFsm>, what...);
  };
  const auto write = [&](auto& what) {
    return std::make_unique<KvCall>(state_, context, std::in_place_type<WriteFsm>, std::move(what));
  };
  std::visit([this](const auto& one) { sample(state_.samples, one); }, request);
  if (auto* range = std::get_if<kv::RangeRequest>(&request)) return read(*range, form);
  if (auto* put = std::get_if<kv::PutRequest>(&request)) return write(*put);
  if (auto* txn = std::get_if<kv::TxnRequest>(&request)) return kv::is_read_only(*txn) ? read(*txn, form) : write(*txn);
  if (auto* erase = std::get_if<kv::DeleteRangeRequest>(&request)) return write(*erase);
  return write(std::get<kv::CompactionRequest>(request));
}

template <class Response>
net::Awaitable<Answer<Response>> KvService::call(api::Request request, CallContext* context) {
  OutcomeOrRefusal outcome = co_await await_outcome(make_call(request, *context, RangeForm::whole));
  if (!outcome) co_return outcome.error();
  co_return Reply<Response>{outcome->header, std::get<Response>(std::move(outcome->response))};
}

net::Awaitable<Answer<kv::RangeResponse>> KvService::range(kv::RangeRequest request, CallContext* context) {
  return call<kv::RangeResponse>(std::move(request), context);
}

net::Awaitable<Answer<kv::PutResponse>> KvService::put(kv::PutRequest request, CallContext* context) {
  return call<kv::PutResponse>(std::move(request), context);
}

net::Awaitable<Answer<kv::DeleteRangeResponse>> KvService::delete_range(kv::DeleteRangeRequest request,
                                                                        CallContext* context) {
  return call<kv::DeleteRangeResponse>(std::move(request), context);
}

net::Awaitable<Answer<kv::TxnResponse>> KvService::txn(kv::TxnRequest request, CallContext* context) {
  return call<kv::TxnResponse>(std::move(request), context);
}

net::Awaitable<Answer<kv::CompactionResponse>> KvService::compact(kv::CompactionRequest request, CallContext* context) {
  context->caller.flow = {};  // it gives space back, so it waits behind no flood
  auto answer = co_await call<kv::CompactionResponse>(request, context);
  if (answer && request.physical) {
    co_await state_.host.replica()->physical_compaction(request.revision, physical_compaction_limit);
  }
  co_return answer;
}

net::Awaitable<StreamEnd> KvService::range_stream(RangeStream* stream, CallContext* context) {
  auto range = co_await stream->read();
  if (!range) co_return api::Status{api::GrpcCode::internal, "the request holds no message"};
  if (const auto refused = kv::check_request(*range)) co_return api::to_status(*refused);
  if (auto refused = refusal_of_stream(*range)) co_return std::move(*refused);
  api::Request request = std::move(*range);
  OutcomeOrRefusal outcome = co_await await_outcome(make_call(request, *context, RangeForm::stream));
  if (!outcome) co_return outcome.error();
  if (!outcome->chunks) {
    api::RangeStreamResponse only{std::get<kv::RangeResponse>(std::move(outcome->response))};
    co_await stream->write({outcome->header, std::move(only)});
    co_return StreamEnd();
  }
  while (true) {
    Chunks::Next chunk = co_await outcome->chunks->next();
    if (!chunk) co_return chunk.error();
    if (chunk->size_bytes() == 0) co_return StreamEnd();
    co_await stream->write(stream_message(std::move(*chunk)));
  }
}

}  // namespace whitewater::service
