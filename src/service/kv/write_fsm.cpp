#include "service/kv/write_fsm.hpp"

#include "api/message_size.hpp"
#include "kv/check.hpp"
#include "kv/command_codec.hpp"

namespace whitewater::service {
namespace {

bool needs_space(const kv::Command& command) {
  const auto* txn = std::get_if<kv::TxnRequest>(&command);
  return txn != nullptr ? kv::has_puts(*txn) : std::holds_alternative<kv::PutRequest>(command);
}

}  // namespace

Action WriteFsm::next() {
  if (stage_ == Stage::arrived) return check_request();
  if (stage_ == Stage::admitted) return check_room();
  if (stage_ == Stage::measured) return encode();
  return action::Propose{std::move(encoded_)};
}

template <class Request, class... Limits>
Action WriteFsm::check_request(std::string_view call, const Request& request, Limits... limits) {
  if (const auto refused = kv::check_request(request, limits...)) return action::Refuse{api::to_status(*refused)};
  if (kv_.host.replica() == nullptr) return action::Refuse{*kv_.host.guard().refusal_of(calls::store)};
  request_bytes_ = api::proposal_size_bytes(api::message_size_bytes(request));
  if (request_bytes_ > kv_.options.max_request_bytes) {
    return action::Refuse{api::to_status(api::Error::request_too_large)};
  }
  stage_ = Stage::admitted;
  Need need = may_write(call, &command_);
  if (!kv_.host.guard().admits_at_once(caller_, need)) return action::AskGuard{std::move(need)};
  return check_room();
}

Action WriteFsm::check_request() {
  if (const auto* put = std::get_if<kv::PutRequest>(&command_)) return check_request("Put", *put);
  if (const auto* txn = std::get_if<kv::TxnRequest>(&command_)) {
    return check_request("Txn", *txn, kv_.options.max_txn_ops);
  }
  if (const auto* erase = std::get_if<kv::DeleteRangeRequest>(&command_)) return check_request("DeleteRange", *erase);
  return check_request("Compact", std::get<kv::CompactionRequest>(command_));
}

Action WriteFsm::check_room() {
  ++kv_.calls;
  if (auto refused = kv_.host.guard().refusal_of(calls::write)) return action::Refuse{std::move(*refused)};
  const ReplicaAccess& replica = *kv_.host.replica();
  if (needs_space(command_) && replica.is_space_used_up() && kv_.host.standby() == nullptr)
    return action::Refuse{refuse_without_space(kv_.host)};
  const kv::ReadExtent extent = kv::extent_of_reads(command_);
  if (extent.reads > 0 && kv_.answers.is_exhausted()) {
    return action::Refuse{api::to_status(api::Error::too_many_requests)};
  }
  stage_ = Stage::measured;
  if (kv_.txns.may_be_too_large(extent, replica.store().level())) return action::MeasureAnswer{&command_};
  return encode();
}

Action WriteFsm::encode() {
  if (kv_.host.standby() != nullptr) return action::Forward{&command_};
  // Free the decoded request as soon as it is encoded, because the write may wait a long time for its commit.
  encoded_ = kv::encode_command(std::exchange(command_, {}), caller_.actor);
  stage_ = Stage::encoded;
  if (encoded_.size() > kv::ordinary_command_bytes_max) return action::AllowLargeRequest{request_bytes_};
  return action::Propose{std::move(encoded_)};
}

}  // namespace whitewater::service
