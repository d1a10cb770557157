#include "gateway/http/json_body.hpp"

#include <algorithm>
#include <utility>

#include "api/json/base64.hpp"

namespace whitewater::gateway {
namespace {

constexpr std::size_t part_bytes_min = 4UL << 10;
constexpr std::size_t unary_part_bytes_max = 64UL << 10;

class LargeBody final : public net::HttpBody {
 public:
  LargeBody(const api::Method& method, service::Outcome outcome)
      : encoder_(*method.response), outcome_(std::move(outcome)) {}

  net::Awaitable<void> write_to(net::HttpBodyWriter* writer) override {
    writer->on_request_released();
    co_await write_content(writer, std::move(outcome_));
    encoder_.end();
    co_await writer->write(std::move(encoder_.text()));
  }

 private:
  // Writes the response's content. The response is charged to the memory budget only while this coroutine runs. Taking
  // `outcome` by value ensures that its memory is freed when that charge ends.
  net::Awaitable<void> write_content(net::HttpBodyWriter* writer, service::Outcome outcome) {
    if (!outcome.chunks) {
      // Charge the response to the memory budget even if it does not fit. It already exists, and may belong to a write
      // that has taken effect.
      net::MemoryShare::Part memory(writer->answers());
      memory.hold(api::memory_bytes(outcome.response));
      co_return co_await write_in_parts(writer, &encoder_, &outcome, unary_part_bytes_max);
    }
    while (co_await encode_chunk(writer, outcome.chunks.get()))
      co_await writer->write(std::exchange(encoder_.text(), {}));
  }

  // Reads the next chunk of the response and encodes it as JSON. Returns false if there are no more chunks.
  net::Awaitable<bool> encode_chunk(net::HttpBodyWriter* writer, service::Chunks* chunks) {
    const auto chunk = co_await service::read_chunk(chunks);
    if (!chunk) {
      // If the HTTP headers have not been sent yet, send an error response. If they have, abort the response, so that
      // the client sees a truncated body.
      if (net::HttpResponse* head = writer->unsent_head()) {
        head->status = static_cast<unsigned>(api::http_status(chunk.error().code));
        writer->end(api::encode_error(chunk.error()));
      }
      net::throw_cancelled();
    }
    if (chunk->empty()) co_return false;
    std::string_view bytes = *chunk;
    encoder_.text().reserve(api::base64_size_bytes(bytes.size()) + bytes.size() / 16);
    encoder_.add(bytes);
    co_return true;
  }

  api::JsonEncoder encoder_;
  service::Outcome outcome_;
};

}  // namespace

net::HttpResponse json_response(std::shared_ptr<net::HttpBody> parts) {
  net::HttpResponse response;
  response.headers.reserve(1 + api::cors_headers().size());
  response.headers.emplace_back("Grpc-Metadata-Content-Type", "application/grpc");
  response.parts = std::move(parts);
  return response;
}

net::HttpResponse json_response(const api::Method& method, service::Outcome&& outcome) {
  if (outcome.is_large()) return json_response(std::make_shared<LargeBody>(method, std::move(outcome)));
  std::string wire;
  api::append_response(outcome.header, outcome.response, wire);
  net::HttpResponse response = json_response();
  response.body = api::to_json(*method.response, wire);
  return response;
}

std::size_t part_bytes(const net::MemoryShare& answers, std::size_t part_bytes_max) {
  const std::size_t spare_bytes = answers.bytes_max() / 4 - std::min(answers.bytes_max() / 4, answers.held_bytes());
  return std::clamp(spare_bytes / 4, part_bytes_min, part_bytes_max);
}

net::Awaitable<void> write_in_parts(net::HttpBodyWriter* writer, api::JsonEncoder* encoder,
                                    const service::Reply<api::Response>* reply, std::size_t part_bytes_max) {
  const net::MemoryShare& answers = writer->answers();
  api::Outline outline = api::outline_of(reply->header, reply->response);
  std::string_view piece = outline.next();
  while (!piece.empty()) {
    encoder->add(piece, part_bytes(answers, part_bytes_max));
    if (piece.empty()) {
      piece = outline.next();
    } else {
      co_await writer->write(std::exchange(encoder->text(), {}));
    }
  }
}

}  // namespace whitewater::gateway
