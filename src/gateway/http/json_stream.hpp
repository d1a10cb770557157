// A streaming call in JSON, as etcd's gateway speaks it: the request's body holds the client's messages, one after the
// other, and each answer is a line {"result":{...}}. A refusal is the last line, {"error":{...}}, and the HTTP status too
// if nothing was sent before. Knows HTTP, and no socket. Runs on the thread of the clients' connections.
#pragma once

#include <string>
#include <string_view>

#include "api/json/event_cache.hpp"
#include "net/http/message.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::gateway {

// Takes the first of several JSON objects out of `text`, white space between them left out; empty at the end. Text that
// is no object is taken up to the end of its line, for the reader to refuse.
[[nodiscard]] std::string_view take_json_message(std::string_view* text);

// The last line of a stream that fails: the superset of those of etcd 3.5 and 3.6.
[[nodiscard]] std::string encode_stream_error(const api::Status& status);

// The call runs while its answer is written. `services` and `events` outlive that.
[[nodiscard]] net::HttpResponse open_json_stream(service::Boundary& services, api::JsonEventCache& events,
                                                 const api::Method& method, std::string messages,
                                                 service::CallContext context);

}  // namespace whitewater::gateway
