// Maps an HTTP request to a method of the API. Any other request gets the response that etcd's router would give. These
// functions do no I/O, and any thread may call them.
#pragma once

#include <string_view>
#include <variant>

#include "api/descriptors.hpp"
#include "api/errors.hpp"
#include "api/http_answer.hpp"

namespace whitewater::api {

// route_to_method() returns either the API method that a request addresses, or the HTTP response to send instead.
// `target` comes from the request line, in origin or absolute form. A path outside the API gets "404 page not found",
// OPTIONS gets 200, and a path that is not in canonical form gets a 307 redirect.
using MethodOrAnswer = std::variant<const Method*, HttpAnswer>;
[[nodiscard]] MethodOrAnswer route_to_method(std::string_view method, std::string_view target);

// Returns the Unimplemented error for a gRPC method ("/service/method") that this server does not serve. The message is
// the one that etcd gives for an unknown method or service.
[[nodiscard]] Status refuse_unserved(std::string_view rpc);

}  // namespace whitewater::api
