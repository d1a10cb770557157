// Which method of the API an HTTP request asks for, with the answers of etcd's router to everything else. Pure, any
// thread.
#pragma once

#include <string_view>
#include <variant>

#include "api/descriptors.hpp"
#include "api/errors.hpp"
#include "api/http_answer.hpp"

namespace whitewater::api {

// `target` is the request line's (origin or absolute form). Covers every path: what is not the API's is answered "404 page
// not found", OPTIONS 200, unclean paths 307.
using MethodOrAnswer = std::variant<const Method*, HttpAnswer>;
[[nodiscard]] MethodOrAnswer route_to_method(std::string_view method, std::string_view target);

// Why nobody serves this method, "/service/method": as etcd says it, for one that it would not know either.
[[nodiscard]] Status refuse_unserved(std::string_view rpc);

}  // namespace whitewater::api
