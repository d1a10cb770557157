// Parses a transaction in etcdctl's text format. The text has three parts: the conditions, the requests to run if all
// conditions hold, and the requests to run otherwise. An empty line ends each part. The class does no I/O; the caller
// passes in one line at a time.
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
  // Parses the next line of input. Returns an error message if the line is invalid.
  [[nodiscard]] std::optional<std::string> on_line(std::string_view line);
  // Returns the transaction's request. Call it only after part() has returned Part::complete.
  [[nodiscard]] client::Request request() const;

 private:
  [[nodiscard]] std::optional<std::string> on_condition(std::string_view line);
  [[nodiscard]] std::optional<std::string> on_request(std::string_view line);

  Part part_ = Part::conditions;
  bool is_write_ = false;
  etcdserverpb::TxnRequest txn_;
};

}  // namespace whitewater::cli
