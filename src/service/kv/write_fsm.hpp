// WriteFsm performs all checks of a put, a delete, a writing transaction or a compaction before it is proposed. The
// checks run in the same order as in etcd, so that a request with several faults gets the same error. The state machine
// itself never waits. A KvCall owns it, and it runs on the replica's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "service/kv/actions.hpp"

namespace whitewater::service {

class WriteFsm {
 public:
  // `kv` and `caller` must outlive the state machine.
  template <class Request>
  WriteFsm(KvState& kv, Caller& caller, Request request) : kv_(kv), caller_(caller), command_(std::move(request)) {}

  // Returns the next action. Call this only after the previous action has completed without an error.
  [[nodiscard]] Action next();

 private:
  enum class Stage : std::uint8_t { arrived, admitted, measured, encoded };

  template <class Request, class... Limits>
  [[nodiscard]] Action check_request(std::string_view call, const Request& request, Limits... limits);
  [[nodiscard]] Action check_request();
  [[nodiscard]] Action check_room();
  [[nodiscard]] Action encode();

  KvState& kv_;
  Caller& caller_;
  kv::Command command_;
  Stage stage_ = Stage::arrived;
  std::size_t request_bytes_ = 0;
  std::string encoded_;
};

}  // namespace whitewater::service
