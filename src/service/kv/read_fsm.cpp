#include "service/kv/read_fsm.hpp"

#include <utility>

#include "kv/check.hpp"

namespace whitewater::service {

Action ReadFsm::next() {
  if (stage_ == Stage::arrived) return check_request();
  if (stage_ == Stage::confirmed) return await_source();
  if (stage_ == Stage::current) return pace();
  if (stage_ == Stage::paced) return admit();
  return read();
}

std::string_view ReadFsm::single_key() const {
  return range_ != nullptr && range_->range_end.empty() ? std::string_view(range_->key) : std::string_view();
}

Action ReadFsm::check_request() {
  const auto refused = txn_ != nullptr ? kv::check_request(*txn_, kv_.options.max_txn_ops) : kv::check_request(*range_);
  if (refused) return action::Refuse{api::to_status(*refused)};
  if (auto refusal = kv_.host.guard().refusal_of(calls::store)) return action::Refuse{std::move(*refusal)};
  ++kv_.calls;
  if (txn_ != nullptr && kv_.answers.is_exhausted()) {
    return action::Refuse{api::to_status(api::Error::too_many_requests)};
  }
  stage_ = Stage::confirmed;
  const bool is_serializable = txn_ != nullptr ? kv::is_serializable(*txn_) : range_->serializable;
  if (!is_serializable) return action::AwaitBarrier{};
  return pace();
}

Action ReadFsm::await_source() {
  stage_ = Stage::current;
  return kv_.host.standby() != nullptr ? action::AwaitSource{} : pace();
}

Action ReadFsm::pace() {
  stage_ = Stage::paced;
  if (single_key().empty()) return action::AwaitSlice{};
  return admit();
}

Action ReadFsm::admit() {
  stage_ = Stage::admitted;
  Need need = may_read();
  // The permission check and the read must run in the same reactor turn, so that no permission can be revoked in
  // between. A single-key read runs immediately, so check it here. Any other read runs later in a coroutine, so return
  // AskGuard to have that coroutine do the check.
  if (may_try_key() && kv_.host.guard().admits_at_once(caller_, need)) return read();
  return action::AskGuard{std::move(need)};
}

Action ReadFsm::read() {
  if (txn_ != nullptr) return action::ReadTxn{txn_};
  if (!may_try_key()) return action::ReadRange{range_, form_};
  has_tried_key_ = true;
  stage_ = Stage::paced;
  return action::TryKey{range_};
}

bool ReadFsm::may_try_key() const { return !has_tried_key_ && form_ == RangeForm::message && !single_key().empty(); }

Need ReadFsm::may_read() const {
  if (txn_ != nullptr) return {"Txn", [txn = txn_](const kv::Rights& rights) { return rights.allows(*txn); }};
  return {"Range", [range = range_](const kv::Rights& rights) { return rights.allows(*range); }};
}

}  // namespace whitewater::service
