#include "service/kv/direct_call.hpp"

#include <algorithm>
#include <utility>

#include "api/message_size.hpp"
#include "kv/check.hpp"
#include "kv/command_codec.hpp"
#include "service/guard.hpp"

namespace whitewater::service {
namespace {

template <class Response>
Outcome outcome_with(Host& host, Response& response) {
  return {{make_header(host, response.header_revision), std::move(response)}};
}

Outcome outcome_of_write(Host& host, kv::CommandResponse& response) {
  if (auto* put = std::get_if<kv::PutResponse>(&response)) return outcome_with(host, *put);
  if (auto* txn = std::get_if<kv::TxnResponse>(&response)) return outcome_with(host, *txn);
  return outcome_with(host, std::get<kv::DeleteRangeResponse>(response));
}

net::Awaitable<OutcomeOrRefusal> read_answer(Host* host, net::Awaitable<TxnReader::Outcome> reading) {
  auto read = co_await std::move(reading);
  if (!read) co_return read.error();
  co_return outcome_of_write(*host, *read);
}

}  // namespace

bool DirectCall::begin_directly() {
  if (kv_.host_.replica() == nullptr) return false;
  if (const auto* range = std::get_if<kv::RangeRequest>(&request_)) {
    if (!range->range_end.empty() || kv::check_request(*range)) return false;
    if (range->serializable) {
      on_outcome(base::Result<void>());
    } else {
      kv_.host_.replica()->begin_read_barrier(*this);
    }
    return true;
  }
  if (auto* put = std::get_if<kv::PutRequest>(&request_)) {
    return !kv::check_request(*put) && begin_write(*put, {.call = "Put", .space = true});
  }
  if (auto* txn = std::get_if<kv::TxnRequest>(&request_)) {
    if (kv::check_request(*txn, kv_.options_.max_txn_ops) || kv::is_read_only(*txn)) return false;
    return begin_write(*txn, {.call = "Txn", .space = kv::has_puts(*txn)});
  }
  auto* erase = std::get_if<kv::DeleteRangeRequest>(&request_);
  return erase != nullptr && !kv::check_request(*erase) && begin_write(*erase, {.call = "DeleteRange"});
}

template <class Request>
bool DirectCall::begin_write(Request& request, KvService::Needs needs) {
  const std::size_t bytes_max = std::min(kv_.options_.max_request_bytes, kv::ordinary_command_bytes_max);
  if (api::proposal_size_bytes(api::message_size_bytes(request)) > bytes_max) return false;
  kv::Command command = std::move(request);
  std::string encoded = is_plain(command, needs) ? kv::encode_command(command, context_.caller.actor) : std::string();
  if (encoded.empty() || encoded.size() > kv::ordinary_command_bytes_max) {
    request = std::get<Request>(std::move(command));
    return false;
  }
  ++kv_.calls_;
  kv_.host_.replica()->begin_write(context_.clock.received, std::move(encoded), *this);
  return true;
}

bool DirectCall::is_plain(const kv::Command& command, KvService::Needs needs) {
  if (kv_.obstacle_to(command, needs) != KvService::Obstacle::none) return false;
  Guard& guard = kv_.host_.guard();
  const auto may_write = [&](const kv::Rights& rights) { return !rights.refusal_of(command); };
  return guard.is_idle_for(context_.caller) || guard.admits_at_once(context_.caller, {needs.call, may_write});
}

void DirectCall::on_outcome(WriteOutcome&& written) {
  context_.clock.logged = {written.times, written.applied};
  if (auto refused = refusal_in(written)) {
    outcome_.emplace(std::move(*refused));
  } else if (written.unread) {
    const kv::Revision revision = std::get<kv::Done>(*written.response).header_revision;
    rest_ = read_answer(&kv_.host_, kv_.txns_.finish_write(std::move(written.unread), revision));
  } else {
    outcome_.emplace(outcome_of_write(kv_.host_, *written.response));
  }
  on_waited();
}

void DirectCall::on_outcome(base::Result<void>&& barrier) {
  auto& request = std::get<kv::RangeRequest>(request_);
  if (barrier) {
    request.serializable = true;  // should it be served anew, it has waited already
    read_key(request);
  } else {
    outcome_.emplace(api::to_status(barrier.error()));
  }
  if (outcome_) ++kv_.calls_;
  on_waited();
}

std::string_view DirectCall::key_to_read() const {
  const auto* range = std::get_if<kv::RangeRequest>(&request_);
  return range != nullptr ? std::string_view(range->key) : std::string_view();
}

void DirectCall::read_key(const kv::RangeRequest& request) {
  Guard& guard = kv_.host_.guard();
  const auto may_read = [&](const kv::Rights& rights) { return rights.allows(request); };
  if (!guard.is_idle_for(context_.caller) && !guard.admits_at_once(context_.caller, {"Range", may_read})) return;
  if (kv_.answers_.is_exhausted()) return;
  std::optional<kv::ShortRead> found;
  try {
    found = kv_.host_.replica()->store().read_short(request, bytes_per_turn, reader_);
  } catch (const base::FatalError&) {
    // The method meets it again, in a task whose failure ends the member in order and with its exit code.
    return;
  }
  if (!found) return;
  std::size_t bytes = found->unread ? found->unread->memory_bytes : 0;
  if (!found->response.kvs.empty()) bytes = kv::size_bytes(found->response.kvs.front());
  if (bytes > uncounted_answer_bytes && !memory_.try_hold(bytes)) return;
  unread_ = std::move(found->unread);
  outcome_.emplace(outcome_with(kv_.host_, found->response));
}

}  // namespace whitewater::service
