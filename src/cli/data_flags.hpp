// put, get and del: their arguments and flags, and the requests that these mean. One place for the command line and for
// the text of a transaction. Pure; a line that is wrong leaves as WrongLine.
#pragma once

#include "api/proto/rpc.pb.h"
#include "cli/command.hpp"

namespace whitewater::cli {

// Rows without a text, a function or the client's flags.
[[nodiscard]] Command put_row();
[[nodiscard]] Command get_row();
[[nodiscard]] Command del_row();

[[nodiscard]] etcdserverpb::PutRequest put_request_of(const Line& line);
[[nodiscard]] etcdserverpb::RangeRequest range_request_of(const Line& line);
[[nodiscard]] etcdserverpb::DeleteRangeRequest delete_request_of(const Line& line);

// A request in the text of a transaction: put, get or del with its arguments.
[[nodiscard]] etcdserverpb::RequestOp request_of_words(const Words& words);

}  // namespace whitewater::cli
