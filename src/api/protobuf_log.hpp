// Silences libprotobuf's log. The library writes a line to stderr for each string that is not valid UTF-8, so any
// client could otherwise flood a member's log.
#pragma once

namespace whitewater::api {

// Disables libprotobuf's log output for the whole process. This function is thread-safe and idempotent.
void silence_protobuf_log();

}  // namespace whitewater::api
