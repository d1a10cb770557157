// Defines the arguments and flags of `put`, `get` and `del`, and converts them to API requests. The command line and
// the text input of `txn` share this code. It does no I/O, and throws WrongLine for invalid arguments.
#pragma once

#include "api/proto/rpc.pb.h"
#include "cli/command.hpp"

namespace whitewater::cli {

// These functions return a Command with only its name, arguments and own flags. The caller adds the summary, the `run`
// function and the client flags.
[[nodiscard]] Command put_row();
[[nodiscard]] Command get_row();
[[nodiscard]] Command del_row();

[[nodiscard]] etcdserverpb::PutRequest put_request_of(const Line& line);
[[nodiscard]] etcdserverpb::RangeRequest range_request_of(const Line& line);
[[nodiscard]] etcdserverpb::DeleteRangeRequest delete_request_of(const Line& line);

// Parses one request of the input of `txn`. `words` is `put`, `get` or `del`, followed by its arguments.
[[nodiscard]] etcdserverpb::RequestOp request_of_words(const Words& words);

}  // namespace whitewater::cli
