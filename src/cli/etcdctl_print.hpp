// The API's answers as etcdctl prints them: plain lines, `fields`, or its JSON with numbers as numbers. Pure. Here are
// the forms of keys and values, which several families of commands show, and the pieces that the others need.
#pragma once

#include <string>
#include <string_view>

#include "api/proto/rpc.pb.h"
#include "cli/command.hpp"

namespace whitewater::cli {

// One answer in each form.
struct Forms {
  std::string lines;
  std::string fields;
  std::string etcd_json;  // without a line end
};
// `json` is the API's own answer. These return the form that is asked for, with the line end.
[[nodiscard]] std::string format_answer(Output output, const Forms& forms, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::PutResponse& put, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::RangeResponse& range,
                                        const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::DeleteRangeResponse& deleted,
                                        const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::TxnResponse& txn, const std::string& json);
[[nodiscard]] std::string format_answer(Output output, const etcdserverpb::WatchResponse& watch);

// A line of the form `fields`.
[[nodiscard]] std::string field(std::string_view name, std::string_view value);
[[nodiscard]] std::string field(std::string_view name, std::integral auto number) {
  return field(name, std::to_string(number));
}
[[nodiscard]] std::string header_fields(const etcdserverpb::ResponseHeader& header);

// etcdctl's JSON of a message, from the API's. The order of the fields stays.
[[nodiscard]] std::string etcdctl_json(std::string_view json);

}  // namespace whitewater::cli
