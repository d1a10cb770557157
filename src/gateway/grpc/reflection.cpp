#include "gateway/grpc/reflection.hpp"

#include <string>
#include <vector>

#include "api/descriptors.hpp"
#include "api/proto/reflection.pb.h"
#include "api/request.hpp"

namespace whitewater::gateway {
namespace {

namespace reflection = ::grpc::reflection::v1;

// `symbol` is this name, or a method, field or type within it.
bool is_in(std::string_view symbol, std::string_view name) {
  return symbol.starts_with(name) && (symbol.size() == name.size() || symbol[name.size()] == '.');
}

bool holds(const api::DescribedFile& file, std::string_view symbol) {
  for (const auto* names : {&file.services, &file.types}) {
    for (const std::string& name : *names) {
      if (is_in(symbol, name)) return true;
    }
  }
  return false;
}

void refuse(reflection::ServerReflectionResponse& response, api::GrpcCode code, std::string text) {
  response.mutable_error_response()->set_error_code(static_cast<int>(code));
  response.mutable_error_response()->set_error_message(std::move(text));
}

template <class IsWanted>
void find_file(reflection::ServerReflectionResponse& response, const std::string& what, IsWanted is_wanted) {
  for (const api::DescribedFile& file : api::described_files()) {
    if (!is_wanted(file)) continue;
    response.mutable_file_descriptor_response()->add_file_descriptor_proto(std::string(file.descriptor));
    return;
  }
  refuse(response, api::GrpcCode::not_found, "not found: " + what);
}

reflection::ServerReflectionResponse answer(const reflection::ServerReflectionRequest& request) {
  reflection::ServerReflectionResponse response;
  response.set_valid_host(request.host());
  *response.mutable_original_request() = request;
  if (request.has_list_services()) {
    for (const api::DescribedFile& file : api::described_files()) {
      for (const std::string& name : file.services)
        response.mutable_list_services_response()->add_service()->set_name(name);
    }
  } else if (request.has_file_by_filename()) {
    const std::string& name = request.file_by_filename();
    find_file(response, name, [&](const api::DescribedFile& file) { return file.name == name; });
  } else if (request.has_file_containing_symbol()) {
    const std::string& symbol = request.file_containing_symbol();
    find_file(response, symbol, [&](const api::DescribedFile& file) { return holds(file, symbol); });
  } else {
    refuse(response, api::GrpcCode::not_found, "no message here has extensions");
  }
  return response;
}

}  // namespace

// Older clients know the service by the name that it had before it was stable. The messages are the same.
bool GrpcReflection::serves(std::string_view path) {
  return path == "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo" ||
         path == "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";
}

net::Awaitable<api::Status> GrpcReflection::serve(GrpcCall* call) {
  while (true) {
    const GrpcCall::Message message = co_await call->read();
    if (!message) co_return message.error();
    if (!*message) co_return api::Status{};
    reflection::ServerReflectionRequest request;
    if (api::check_message(api::message_type(request.GetTypeName()), **message) != api::Soundness::sound ||
        !api::parse_message(**message, request)) {
      co_return api::Status{api::GrpcCode::internal, "this is no reflection request"};
    }
    std::string out = GrpcCall::begin_message();
    out += answer(request).SerializeAsString();
    call->write(std::move(out));
    co_await call->stream().wait_for_room(0);
  }
}

}  // namespace whitewater::gateway
