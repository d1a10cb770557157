// libprotobuf writes a line to stderr for each string that is not UTF-8, so any client could flood a member's log.
#pragma once

namespace whitewater::api {

// Turns those lines off for the whole process. Only the first call does anything. Any thread.
void silence_protobuf_log();

}  // namespace whitewater::api
