// Formats API responses as etcdctl does: as plain lines, in the `fields` format, or as etcdctl's JSON, in which numbers
// are not quoted. This file formats the key-value responses that several commands print, and has building blocks for
// other responses. It does no I/O.
#pragma once

#include <string>
#include <string_view>

#include "api/proto/rpc.pb.h"
#include "cli/command.hpp"

namespace whitewater::cli {

// One response, rendered in each of etcdctl's output formats.
struct Forms {
  std::string lines;
  std::string fields;
  std::string etcd_json;  // The response as etcdctl's JSON, without a trailing newline.
};
// These functions return a response in the format `output`, including the trailing newline. `json` is the response as
// the API sent it.
[[nodiscard]] std::string format_answer(Output output, const Forms& forms, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::PutResponse& put, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::RangeResponse& range,
                                        const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::DeleteRangeResponse& deleted,
                                        const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::TxnResponse& txn, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::WatchResponse& watch);

// Returns one line of etcdctl's `fields` format: `"name" : value`.
[[nodiscard]] std::string field(std::string_view name, std::string_view value);
[[nodiscard]] std::string field(std::string_view name, std::integral auto number) {
  return field(name, std::to_string(number));
}
[[nodiscard]] std::string header_fields(const etcdserverpb::ResponseHeader& header);

// Converts a message from the API's JSON to etcdctl's JSON, and keeps the order of the fields.
[[nodiscard]] std::string etcdctl_json(std::string_view json);

}  // namespace whitewater::cli
