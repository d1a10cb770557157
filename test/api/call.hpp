// A call of etcd's gateway as the tests write it: method, path and body together, and whichever request they become.
#pragma once

#include <string_view>
#include <variant>

#include "api/http_routes.hpp"
#include "api/json/codec.hpp"
#include "api/request.hpp"
#include "api/response.hpp"

namespace whitewater::api {

using Call = Request;
using CallOrAnswer = std::variant<Call, HttpAnswer>;

inline CallOrAnswer parse_call(std::string_view method, std::string_view target, std::string_view body) {
  auto found = route_to_method(method, target);
  if (auto* answer = std::get_if<HttpAnswer>(&found)) return std::move(*answer);
  auto request = decode_json_request(*std::get<const Method*>(found), body);
  if (!request) return to_answer(request.error());
  return std::move(*request);
}

// `type` is a message of the package etcdserverpb.
inline std::string json_of(const std::string& type, const ResponseHeader& header, const Response& response) {
  std::string wire;
  append_response(header, response, wire);
  return to_json(message_type("etcdserverpb." + type), wire);
}

}  // namespace whitewater::api
