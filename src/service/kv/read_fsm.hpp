// ReadFsm performs all checks of a range request or a read-only transaction. The checks run in the same order as in
// etcd, so that a request with several faults gets the same error. The state machine itself never waits. A KvCall owns
// it, and it runs on the replica's thread.
//
// The Guard checks permissions after all waits, and the read follows in the same reactor turn. Otherwise a caller could
// see data that was written after it had lost its permission.
#pragma once

#include <cstdint>
#include <string_view>

#include "service/kv/actions.hpp"

namespace whitewater::service {

class ReadFsm {
 public:
  // All reference arguments must outlive the state machine. `request` may be left in a moved-from state once the read
  // executes.
  ReadFsm(KvState& kv, Caller& caller, kv::RangeRequest& request, RangeForm form)
      : kv_(kv), caller_(caller), range_(&request), form_(form) {}
  ReadFsm(KvState& kv, Caller& caller, kv::TxnRequest& request, RangeForm form)
      : kv_(kv), caller_(caller), txn_(&request), form_(form) {}

  // Returns the next action. Call this only after the previous action has completed without an error.
  [[nodiscard]] Action next();
  // Returns the key if the request reads exactly one key, and otherwise an empty string.
  [[nodiscard]] std::string_view single_key() const;
  // Returns true if the read serves a client's Range or Txn call. Returns false for RangeStream, and for the reads that
  // other services make, such as those for locks and elections.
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
  kv::RangeRequest* range_ = nullptr;  // The request. Exactly one of `range_` and `txn_` is non-null.
  kv::TxnRequest* txn_ = nullptr;
  RangeForm form_;
  Stage stage_ = Stage::arrived;
  bool has_tried_key_ = false;
};

}  // namespace whitewater::service
