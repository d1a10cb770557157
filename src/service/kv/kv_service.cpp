#include "service/kv/kv_service.hpp"

#include <utility>

#include "api/message_size.hpp"
#include "base/protobuf.hpp"
#include "kv/check.hpp"
#include "kv/command_codec.hpp"
#include "service/guard.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

constexpr base::Duration physical_compaction_limit = base::seconds(6);

// etcd's words. Kubernetes goes back to Range on this code.
std::optional<api::Status> refusal_of_stream(const kv::RangeRequest& request) {
  const bool is_in_key_order =
      request.sort_target == kv::SortTarget::key && request.sort_order != kv::SortOrder::descend;
  if (!is_in_key_order) {
    return api::Status{api::GrpcCode::unimplemented, "RangeStream does not support custom sort orders"};
  }
  const bool is_filtered = request.min_mod_revision != 0 || request.max_mod_revision != 0 ||
                           request.min_create_revision != 0 || request.max_create_revision != 0;
  if (is_filtered) {
    return api::Status{api::GrpcCode::unimplemented, "RangeStream does not support revision filters"};
  }
  return std::nullopt;
}

// One message of a RangeStream. It keeps its reader, which holds the revision.
api::RangeStreamResponse stream_part(EncodedPairs pairs, std::shared_ptr<PairReader> reader) {
  api::RangeStreamResponse response;
  response.deferred = [pairs = std::move(pairs), reader = std::move(reader)] {
    std::string message;
    base::append_length(message, 1, pairs.size_bytes());
    pairs.append_to(message);
    return message;
  };
  return response;
}

}  // namespace

template <class Request, class... Limits>
std::optional<api::Status> KvService::refusal_of(const Request& request, Limits... limits) {
  if (const auto refused = kv::check_request(request, limits...)) return api::to_status(*refused);
  if (host_.replica() == nullptr) return refuse_without_replica(host_);
  return std::nullopt;
}

template <class Response>
Answer<Response> KvService::reply(Response response) {
  return Reply<Response>{make_header(host_, response.header_revision), std::move(response)};
}

net::Awaitable<Answer<RangeAnswer>> KvService::open_range(kv::RangeRequest request, CallContext* context) {
  return read(std::move(request), context, false);
}

net::Awaitable<Answer<RangeAnswer>> KvService::read(kv::RangeRequest request, CallContext* context, bool is_whole) {
  if (auto refused = refusal_of(request)) co_return std::move(*refused);
  ++calls_;
  ReplicaAccess& replica = *host_.replica();
  if (!request.serializable) {
    const auto barrier = co_await replica.read_barrier();
    if (!barrier) co_return api::to_status(barrier.error());
  }
  if (!request.range_end.empty()) co_await wait_for_read_slice();
  if (!host_.guard().is_idle_for(context->caller)) {
    const auto may_read = [&](const kv::Rights& rights) { return rights.allows(request); };
    if (auto refused = co_await host_.guard().admit(&context->caller, {"Range", may_read})) {
      co_return std::move(*refused);
    }
  }
  PairLimits limits = options_.pairs;
  limits.is_whole = is_whole;
  auto pairs = std::make_unique<PairReader>(replica, answers_, std::move(request), limits);
  if (auto refused = co_await pairs->begin()) co_return std::move(*refused);
  if (is_whole || pairs->is_short()) {
    co_return reply(RangeAnswer{pairs->take_response(), nullptr});
  }
  kv::RangeResponse summary = pairs->summary();
  co_return reply(RangeAnswer{std::move(summary), std::move(pairs)});
}

net::Awaitable<Answer<kv::RangeResponse>> KvService::range(kv::RangeRequest request, CallContext* context) {
  auto answer = co_await read(std::move(request), context, true);
  if (!answer) co_return answer.error();
  co_return Reply<kv::RangeResponse>{answer->header, std::move(answer->response)};
}

net::Awaitable<StreamEnd> KvService::range_stream(RangeStream* stream, CallContext* context) {
  auto request = co_await stream->read();
  if (!request) co_return api::Status{api::GrpcCode::internal, "the request holds no message"};
  if (const auto refused = kv::check_request(*request)) co_return api::to_status(*refused);
  if (auto refused = refusal_of_stream(*request)) co_return std::move(*refused);
  auto answer = co_await open_range(std::move(*request), context);
  if (!answer) co_return answer.error();
  const std::shared_ptr<PairReader> pairs = std::move(answer->response.pairs);
  while (pairs) {
    auto taken = co_await pairs->take();
    if (!taken) co_return taken.error();
    if (taken->size_bytes() == 0) break;
    co_await stream->write({answer->header, stream_part(std::move(*taken), pairs)});
  }
  api::RangeStreamResponse last{pairs ? pairs->summary() : kv::RangeResponse(std::move(answer->response))};
  co_await stream->write({answer->header, std::move(last)});
  co_return StreamEnd();
}

net::Awaitable<Answer<kv::PutResponse>> KvService::put(kv::PutRequest request, CallContext* context) {
  return write<kv::PutResponse>(std::move(request), {.call = "Put", .space = true}, context);
}

net::Awaitable<Answer<kv::DeleteRangeResponse>> KvService::delete_range(kv::DeleteRangeRequest request,
                                                                        CallContext* context) {
  return write<kv::DeleteRangeResponse>(std::move(request), {.call = "DeleteRange"}, context);
}

net::Awaitable<Answer<kv::TxnResponse>> KvService::txn(kv::TxnRequest request, CallContext* context) {
  if (auto refused = refusal_of(request, options_.max_txn_ops)) co_return std::move(*refused);
  if (kv::is_read_only(request)) co_return co_await read_txn(std::move(request), context);
  const Needs needs{.call = "Txn", .space = kv::has_puts(request)};
  co_return co_await write<kv::TxnResponse>(std::move(request), needs, context);
}

net::Awaitable<Answer<kv::CompactionResponse>> KvService::compact(kv::CompactionRequest request, CallContext* context) {
  auto answer = co_await write<kv::CompactionResponse>(request, {.call = "Compact"}, context);
  if (answer && request.physical) {
    co_await host_.replica()->physical_compaction(request.revision, physical_compaction_limit);
  }
  co_return answer;
}

KvService::Obstacle KvService::obstacle_to(const kv::Command& command, Needs needs) const {
  const ReplicaAccess& replica = *host_.replica();
  if (needs.space && replica.is_space_used_up()) return Obstacle::no_space;
  const kv::ReadExtent extent = kv::extent_of_reads(command);
  if (extent.reads > 0 && answers_.is_exhausted()) return Obstacle::no_memory;
  return txns_.may_be_too_large(extent, replica.store().level()) ? Obstacle::unknown_answer_size : Obstacle::none;
}

template <class Response, class Request>
net::Awaitable<Answer<Response>> KvService::write(Request request, Needs needs, CallContext* context) {
  // txn() has checked its request already, to learn whether it writes.
  if constexpr (!std::is_same_v<Request, kv::TxnRequest>) {
    if (auto refused = refusal_of(request)) co_return std::move(*refused);
  }
  const std::size_t request_bytes = api::proposal_size_bytes(api::message_size_bytes(request));
  if (request_bytes > options_.max_request_bytes) {
    co_return api::to_status(api::Error::request_too_large);
  }
  kv::Command command = std::move(request);
  if (!host_.guard().is_idle_for(context->caller)) {
    if (auto refused = co_await host_.guard().admit(&context->caller, needs.call, &command)) {
      co_return std::move(*refused);
    }
  }
  ++calls_;
  ReplicaAccess& replica = *host_.replica();
  const Obstacle obstacle = obstacle_to(command, needs);
  if (obstacle == Obstacle::no_space) co_return refuse_without_space(host_);
  if (obstacle == Obstacle::no_memory) co_return api::to_status(api::Error::too_many_requests);
  if (obstacle == Obstacle::unknown_answer_size) {
    if (auto refused = co_await txns_.check_write(&replica, &command)) co_return std::move(*refused);
  }
  std::string encoded = kv::encode_command(std::exchange(command, {}), context->caller.actor);
  if (encoded.size() > kv::ordinary_command_bytes_max) {
    if (auto refused = co_await host_.allow_large_request(request_bytes)) co_return std::move(*refused);
  }
  WriteOutcome outcome = co_await replica.write(context->clock.received, std::move(encoded));
  context->clock.logged = {outcome.times, outcome.applied};
  if (auto refused = refusal_in(outcome)) co_return std::move(*refused);
  if (!outcome.unread) co_return reply(std::get<Response>(std::move(*outcome.response)));
  auto read =
      co_await txns_.finish_write(std::move(outcome.unread), std::get<kv::Done>(*outcome.response).header_revision);
  if (!read) co_return read.error();
  co_return reply(std::get<Response>(std::move(*read)));
}

net::Awaitable<Answer<kv::TxnResponse>> KvService::read_txn(kv::TxnRequest request, CallContext* context) {
  ++calls_;
  if (answers_.is_exhausted()) co_return api::to_status(api::Error::too_many_requests);
  ReplicaAccess& replica = *host_.replica();
  if (!kv::is_serializable(request)) {
    const auto barrier = co_await replica.read_barrier();
    if (!barrier) co_return api::to_status(barrier.error());
  }
  co_await wait_for_read_slice();
  if (!host_.guard().is_idle_for(context->caller)) {
    const auto may_read = [&](const kv::Rights& rights) { return rights.allows(request); };
    if (auto refused = co_await host_.guard().admit(&context->caller, {"Txn", may_read})) {
      co_return std::move(*refused);
    }
  }
  auto read = co_await txns_.read(&replica.store(), std::move(request));
  if (!read) co_return read.error();
  co_return reply(std::get<kv::TxnResponse>(std::move(*read)));
}

}  // namespace whitewater::service
