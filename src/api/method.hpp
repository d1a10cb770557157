// Builds the response of an operational endpoint to an HTTP method that it does not support. As in etcd, this is status
// 405 with an "Allow" header.
#pragma once

#include <string>
#include <utility>

#include "api/http_answer.hpp"

namespace whitewater::api {

[[nodiscard]] inline HttpAnswer method_not_allowed(std::string allowed = "GET") {
  HttpAnswer answer;
  answer.status = 405;
  answer.body = "Method Not Allowed\n";
  answer.headers.push_back({"Allow", std::move(allowed)});
  answer.headers.push_back({"X-Content-Type-Options", "nosniff"});
  return answer;
}

}  // namespace whitewater::api
