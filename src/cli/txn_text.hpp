// The text form of a transaction, as etcdctl reads it: conditions, requests if all hold, requests otherwise. An empty line
// ends each part. Pure: gets line after line.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "api/proto/rpc.pb.h"
#include "client/request.hpp"

namespace whitewater::cli {

class TxnText {
 public:
  enum class Part : std::uint8_t { conditions, success, failure, complete };

  [[nodiscard]] Part part() const { return part_; }
  // Returns what is wrong with the line.
  [[nodiscard]] std::optional<std::string> on_line(std::string_view line);
  // Once it is complete.
  [[nodiscard]] client::Request request() const;

 private:
  [[nodiscard]] std::optional<std::string> on_condition(std::string_view line);
  [[nodiscard]] std::optional<std::string> on_request(std::string_view line);

  Part part_ = Part::conditions;
  bool is_write_ = false;
  etcdserverpb::TxnRequest txn_;
};

}  // namespace whitewater::cli
