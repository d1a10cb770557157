// WriteFsm: every check of a put, a deletion, a transaction that writes, or a compaction, before it is proposed. They
// stand in etcd's order, so that the first refusal is the same. It never waits. Owned by a KvCall; the replica's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>

#include "service/kv/actions.hpp"

namespace whitewater::service {

class WriteFsm {
 public:
  // `kv` and `caller` outlive it.
  template <class Request>
  WriteFsm(KvState& kv, Caller& caller, Request request) : kv_(kv), caller_(caller), command_(std::move(request)) {}

  // The action before has passed.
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
