#include "client/messages.hpp"

#include <google/protobuf/message_lite.h>

#include <boost/json/serialize.hpp>
#include <limits>

#include "api/descriptors.hpp"
#include "api/json/codec.hpp"
#include "api/protobuf_log.hpp"
#include "base/assert.hpp"
#include "base/json_fields.hpp"
#include "base/text.hpp"

namespace whitewater::client {

Request request_of(Method method, const Message& request) {
  const api::Method* row = api::find_method(method.name);
  WW_ASSERT(row != nullptr);
  WW_ASSERT(row->request == &api::message_type(request.GetTypeName()));
  return {std::string(row->http_paths.front()), json_of(request), method.is_write};
}

std::string json_of(const Message& message) {
  // Protobuf would log an error for a name or password that is not valid UTF-8. Validating these is left to the server.
  api::silence_protobuf_log();
  return api::to_json(api::message_type(message.GetTypeName()), message.SerializeAsString());
}

bool read_json(std::string_view json, Message& message) {
  // Require an object explicitly, because the codec would accept an empty body as an empty message.
  if (!base::trimmed(json).starts_with('{')) return false;
  const auto read =
      api::from_json(api::message_type(message.GetTypeName()), json, std::numeric_limits<std::size_t>::max());
  return read && message.ParseFromString(*read);
}

bool read_result(std::string_view line, Message& message) {
  // Fast path: if the line has the usual form, parse the inner message directly instead of parsing the JSON twice. This
  // matters for the large chunks of a snapshot.
  constexpr std::string_view opening = R"({"result":)";
  line = base::trimmed(line);
  if (line.starts_with(opening) && line.ends_with('}') &&
      read_json(line.substr(opening.size(), line.size() - opening.size() - 1), message)) {
    return true;
  }
  const boost::json::object object = object_in(line);
  return object.contains("result") && read_json(serialize(object.at("result")), message);
}

std::optional<StreamError> error_in(std::string_view line) {
  const boost::json::object object = object_in(line);
  const auto* error = object.contains("error") ? object.at("error").if_object() : nullptr;
  if (error == nullptr) return std::nullopt;
  // etcd 3.5 names the status field "grpc_code" instead of "code".
  return StreamError{base::number_of(*error, error->contains("code") ? "code" : "grpc_code"),
                     base::text_of(*error, "message"), serialize(*error)};
}

}  // namespace whitewater::client
