// ReadFsm: every check of a range, or of a transaction that only reads. They stand in etcd's order, so that the first
// refusal is the same. It never waits. Owned by a KvCall; the replica's thread.
//
// The guard judges after all waits, and no turn of the reactor lies between its verdict and the read. Otherwise a caller
// could see what was written after it had lost its permission.
#pragma once

#include <cstdint>
#include <string_view>

#include "service/kv/actions.hpp"

namespace whitewater::service {

class ReadFsm {
 public:
  // All outlive it. The read takes the content of `request`.
  ReadFsm(KvState& kv, Caller& caller, kv::RangeRequest& request, RangeForm form)
      : kv_(kv), caller_(caller), range_(&request), form_(form) {}
  ReadFsm(KvState& kv, Caller& caller, kv::TxnRequest& request, RangeForm form)
      : kv_(kv), caller_(caller), txn_(&request), form_(form) {}

  // The action before has passed.
  [[nodiscard]] Action next();
  // Empty unless it reads one key.
  [[nodiscard]] std::string_view single_key() const;
  // A client has called Range or Txn.
  [[nodiscard]] bool is_unary_call() const { return form_ == RangeForm::message; }

 private:
  enum class Stage : std::uint8_t { arrived, confirmed, current, paced, admitted };

  [[nodiscard]] Action check_request();
  [[nodiscard]] Action await_source();
  [[nodiscard]] Action pace();
  [[nodiscard]] Action admit();
  [[nodiscard]] Action read();
  [[nodiscard]] bool may_try_key() const;
  [[nodiscard]] Need may_read() const;

  KvState& kv_;
  Caller& caller_;
  kv::RangeRequest* range_ = nullptr;  // one of these two
  kv::TxnRequest* txn_ = nullptr;
  RangeForm form_;
  Stage stage_ = Stage::arrived;
  bool has_tried_key_ = false;
};

}  // namespace whitewater::service
