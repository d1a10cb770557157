#include "gateway/json_stream.hpp"

#include "api/json/writer.hpp"

namespace whitewater::gateway {
namespace {

constexpr std::string_view white_space = " \t\r\n";
constexpr std::size_t chunk_bytes_min = 4UL << 10;

// Where the object at the beginning of `text` ends. Its reader checks what is between the braces.
std::size_t object_size_bytes(std::string_view text) {
  std::size_t depth = 0;
  bool is_in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (is_in_string) {
      if (c == '\\') ++i;
      if (c == '"') is_in_string = false;
    } else if (c == '"') {
      is_in_string = true;
    } else if (c == '{') {
      ++depth;
    } else if (c == '}' && --depth == 0) {
      return i + 1;
    }
  }
  return text.size();
}

}  // namespace

std::string_view take_json_message(std::string_view* text) {
  text->remove_prefix(std::min(text->find_first_not_of(white_space), text->size()));
  const std::size_t size_bytes =
      text->starts_with('{') ? object_size_bytes(*text) : std::min(text->find('\n'), text->size());
  const std::string_view message = text->substr(0, size_bytes);
  text->remove_prefix(size_bytes);
  return message;
}

std::string encode_stream_error(const api::Status& status) {
  const auto http_status = static_cast<unsigned>(api::http_status(status.code));
  std::string out;
  api::JsonWriter json(out);
  json.begin_object().key("error").begin_object();
  json.key("grpc_code").number(static_cast<std::uint64_t>(status.code));
  json.key("http_code").number(http_status);
  json.key("message").string(status.message);
  json.string_field("http_status", net::reason_phrase(http_status));
  json.key("code").number(static_cast<std::uint64_t>(status.code));
  json.string_field("reason", status.reason);
  json.end_object().end_object();
  return out + "\n";
}

void refuse_stream(net::HttpBodyWriter* writer, const api::Status& status) {
  if (net::HttpResponse* head = writer->unsent_head()) {
    head->status = static_cast<unsigned>(api::http_status(status.code));
  }
  writer->end(encode_stream_error(status));
}

net::Awaitable<void> write_in_chunks(net::HttpBodyWriter* writer, net::ByteSource* source,
                                     std::size_t chunk_bytes_max) {
  const net::MemoryShare& answers = writer->answers();
  while (source->has_more()) {
    const std::size_t spare_bytes = answers.bytes_max() / 4 - std::min(answers.bytes_max() / 4, answers.held_bytes());
    std::string chunk;
    source->fill(chunk, std::clamp(spare_bytes / 4, chunk_bytes_min, chunk_bytes_max));
    co_await writer->write(std::move(chunk));
  }
}

net::HttpResponse to_stream_response(std::shared_ptr<net::HttpBody> call) {
  net::HttpResponse response;
  response.content_type = std::string(api::content_type_json);
  response.headers.emplace_back("Grpc-Metadata-Content-Type", "application/grpc");
  response.parts = std::move(call);
  return response;
}

}  // namespace whitewater::gateway
