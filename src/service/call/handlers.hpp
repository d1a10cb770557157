// The row() functions create an entry of the dispatch table from a member function of a service. The function's
// signature determines how messages are converted. A request or response type is either an alternative of api::Request
// or api::Response, or a generated protobuf message, which is passed in serialized form as api::Encoded. The handlers
// run on the replica's thread.
#pragma once

#include <google/protobuf/message_lite.h>

#include <concepts>
#include <optional>
#include <utility>

#include "base/assert.hpp"
#include "service/call/coroutine_call.hpp"
#include "service/call/dispatcher.hpp"

namespace whitewater::service {
namespace detail {

template <class T>
concept Generated = std::derived_from<T, google::protobuf::MessageLite>;

template <class T>
void check_type(const api::MessageType* described) {
  if constexpr (Generated<T>) WW_ASSERT_MSG(T().GetTypeName() == described->name, "a row has the types of its method");
}

template <class Request>
[[nodiscard]] bool unpack(api::Request& from, Request& to) {
  if constexpr (Generated<Request>) {
    return api::parse_message(std::get<api::Encoded>(from).bytes, to);
  } else {
    to = std::get<Request>(std::move(from));
    return true;
  }
}

template <class Response>
[[nodiscard]] Reply<api::Response> pack(Reply<Response>&& reply) {
  if constexpr (Generated<Response>) {
    return {reply.header, api::Encoded{reply.response.SerializeAsString()}, reply.is_followed};
  } else {
    return {reply.header, std::move(reply.response), reply.is_followed};
  }
}

template <class Request, class Response>
class TypedStream final : public Stream<Request, Response> {
 public:
  TypedStream(const api::Method& method, ClientStream& client) : method_(method), client_(client) {}

  net::Awaitable<std::optional<Request>> read() override {
    std::optional<api::Request> packed = co_await client_.read();
    std::optional<Request> request;
    if (packed && !unpack(*packed, request.emplace())) client_.refuse(api::refuse_unreadable(method_));
    co_return request;
  }
  net::Awaitable<void> write(Reply<Response> reply) override { return client_.write(pack(std::move(reply))); }
  [[nodiscard]] base::Duration stalled_for() const override { return client_.stalled_for(); }
  void abort() override { client_.abort(); }

 private:
  const api::Method& method_;
  ClientStream& client_;
};

template <class Service, class Request, class Response>
using UnaryFunction = net::Awaitable<Answer<Response>> (Service::*)(Request, CallContext*);
template <class Service, class Request, class Response>
using StreamFunction = net::Awaitable<StreamEnd> (Service::*)(Stream<Request, Response>*, CallContext*);

template <class Service, class Request, class Response>
net::Awaitable<OutcomeOrRefusal> serve_unary(Service* service, UnaryFunction<Service, Request, Response> function,
                                             const api::Method* method, api::Request* packed, CallContext* context) {
  Request request;
  if (!unpack(*packed, request)) co_return api::refuse_unreadable(*method);
  Answer<Response> answer = co_await (service->*function)(std::move(request), context);
  if (!answer) co_return answer.error();
  co_return Outcome{pack(std::move(*answer))};
}

template <class Service, class Request, class Response>
net::Awaitable<StreamEnd> serve_stream(Service* service, StreamFunction<Service, Request, Response> function,
                                       const api::Method* method, ClientStream* client, CallContext* context) {
  TypedStream<Request, Response> stream(*method, *client);
  co_return co_await (service->*function)(&stream, context);
}

template <class Request, class Response>
void check_types(std::string_view name) {
  const api::Method* method = api::find_method(name);
  WW_ASSERT_MSG(method != nullptr, "each row names a method of src/api/proto");
  check_type<Request>(method->request);
  check_type<Response>(method->response);
}

}  // namespace detail

// Returns the dispatch table entry for a unary method that a coroutine serves. `service` must outlive the entry.
template <class Service, class Request, class Response>
[[nodiscard]] Row row(std::string_view name, Service& service,
                      detail::UnaryFunction<Service, Request, Response> function) {
  detail::check_types<Request, Response>(name);
  return {
      name, UnaryHandler([&service, function](const api::Method& method, api::Request& request, CallContext& context) {
        return std::make_unique<CoroutineCall>(detail::serve_unary(&service, function, &method, &request, &context));
      })};
}

// Returns the dispatch table entry for a unary method whose handler returns a PendingCall instead of being a coroutine.
// A PendingCall can complete through a callback, which saves the cost of a coroutine.
template <class Service>
[[nodiscard]] Row row(std::string_view name, Service& service,
                      std::unique_ptr<PendingCall> (Service::*function)(api::Request&, CallContext&)) {
  return {name, UnaryHandler([&service, function](const api::Method&, api::Request& request, CallContext& context) {
            return (service.*function)(request, context);
          })};
}

template <class Service, class Request, class Response>
[[nodiscard]] Row row(std::string_view name, Service& service,
                      detail::StreamFunction<Service, Request, Response> function) {
  detail::check_types<Request, Response>(name);
  return {name, StreamHandler(
                    [&service, function](auto... call) { return detail::serve_stream(&service, function, call...); })};
}

}  // namespace whitewater::service
