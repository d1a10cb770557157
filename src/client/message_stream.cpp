#include "client/message_stream.hpp"

#include <google/protobuf/message_lite.h>

#include "base/assert.hpp"
#include "client/login.hpp"

namespace whitewater::client {
namespace {

constexpr const char* unreadable_message = "a message of the stream is not that of etcd's API";

MessageStream::Read next_by_grpc(GrpcCall& call, Message& message, Clock::time_point deadline) {
  const GrpcCall::Read read = call.next(deadline);
  if (const auto* problem = std::get_if<HttpProblem>(&read)) return {false, problem->text};
  if (const auto* status = std::get_if<api::Status>(&read)) return {false, "the stream has ended: " + status->message};
  const auto* bytes = std::get_if<std::string>(&read);
  if (bytes != nullptr && !message.ParseFromString(*bytes)) return {false, unreadable_message};
  return {bytes != nullptr};
}

MessageStream::Read next_as_json(HttpStream& stream, Message& message, Clock::time_point deadline) {
  const HttpStream::Read read = stream.next(Wakeup(), deadline);
  if (const auto* problem = std::get_if<HttpProblem>(&read)) return {false, problem->text};
  const auto* line = std::get_if<HttpStream::Line>(&read);
  if (line == nullptr) return {};
  if (line->status != 200) return {false, judge_answer(false, line->status, line->text).message};
  if (read_result(line->text, message)) return {true};
  const auto error = error_in(line->text);
  return {false, error ? "the stream has ended: " + error->message : unreadable_message};
}

}  // namespace

MessageStream::MessageStream(const Endpoint& endpoint, Request request, Clock::time_point deadline) {
  const auto keep = [this](auto opened) { stream_.emplace<decltype(opened)>(std::move(opened)); };
  if (log_in(endpoint, request, deadline)) {
    keep(HttpProblem{false, "no login"});
  } else if (endpoint.speaks_grpc) {
    std::visit(keep, GrpcCall::open(endpoint, request, deadline));
  } else {
    std::visit(keep, HttpStream::open(endpoint, request, deadline));
  }
}

void MessageStream::send(const Message& request) {
  WW_ASSERT(!std::holds_alternative<HttpStream>(stream_));
  if (const auto* call = std::get_if<std::unique_ptr<GrpcCall>>(&stream_)) (*call)->send(request.SerializeAsString());
}

MessageStream::Read MessageStream::next(Message& message, Clock::time_point deadline) {
  if (const auto* problem = std::get_if<HttpProblem>(&stream_)) return {false, problem->text};
  if (auto* stream = std::get_if<HttpStream>(&stream_)) return next_as_json(*stream, message, deadline);
  return next_by_grpc(*std::get<std::unique_ptr<GrpcCall>>(stream_), message, deadline);
}

}  // namespace whitewater::client
