#include "net/http2/http_bridge.hpp"

#include <algorithm>
#include <vector>

#include "base/text.hpp"
#include "net/http/body.hpp"
#include "net/refusals.hpp"

namespace whitewater::net {
namespace {

void send_head(Http2Stream& stream, HttpResponse& response) {
  const std::string status = std::to_string(response.status);
  const std::string length = std::to_string(response.body.size());
  std::vector<Http2Field> fields{{":status", status}};
  if (!response.content_type.empty()) fields.push_back({"content-type", response.content_type});
  if (!response.parts && !is_bodiless(response.status)) fields.push_back({"content-length", length});
  for (auto& [name, value] : response.headers) {
    std::ranges::transform(name, name.begin(), base::lower);
    if (is_field_text(value)) fields.push_back({name, value});
  }
  stream.respond(fields);
}

void send_whole(Http2Stream& stream, HttpResponse response) {
  send_head(stream, response);
  if (stream.method() != "HEAD" && !is_bodiless(response.status)) stream.write(std::move(response.body));
  stream.end({});
}

void refuse_for_memory(Http2Stream& stream) {
  ++count_of(RefusalKind::request_overload);
  send_whole(stream, {429, "text/plain; charset=utf-8",
                      "429 Too Many Requests: no memory is left for this request, try again"});
}

class PartsWriter final : public HttpBodyWriter {
 public:
  // All three arguments must outlive this object.
  PartsWriter(Http2Stream& stream, HttpResponse& head, MemoryShare::Part& request)
      : stream_(stream), head_(head), request_(request) {}
  // If the server is stopping, the destructor ends an unbounded streaming response cleanly.
  ~PartsWriter() override {
    if (stream_.is_server_stopping() && head_.is_endless) finish();
  }
  PartsWriter(const PartsWriter&) = delete;
  PartsWriter& operator=(const PartsWriter&) = delete;

  Awaitable<void> write(std::string part) override {
    if (stream_.has_ended()) throw_cancelled();
    send(std::move(part));
    co_await stream_.wait_for_room(0);
  }
  // Does nothing, because HTTP/2 has no chunked transfer encoding.
  void begin_chunk(std::size_t /*size_bytes*/) override {}
  void end(std::string last_part) override {
    if (stream_.has_ended()) return;
    send(std::move(last_part));
    finish();
    stream_.cancel_handler_soon();
  }
  HttpResponse* unsent_head() override { return stream_.has_responded() ? nullptr : &head_; }
  void on_request_released() override { request_.hold(0); }
  void abort() override { stream_.abort(); }
  [[nodiscard]] base::Duration stalled_for() const override { return stream_.stalled_for(); }
  MemoryShare& answers() override { return stream_.answers(); }

  void finish() {
    if (stream_.has_ended()) return;
    send({});
    stream_.end({});
  }

 private:
  void send(std::string part) {
    if (!stream_.has_responded()) send_head(stream_, head_);
    if (!part.empty()) stream_.write(std::move(part));
  }

  Http2Stream& stream_;
  HttpResponse& head_;
  MemoryShare::Part& request_;
};

}  // namespace

Awaitable<bool> HttpBridge::read_body(Http2Stream* stream, HttpRequest* request, MemoryShare::Part* memory) {
  Deadline stalled(watchdog_, [stream] {
    ++count_of(RefusalKind::request_stalled);
    stream->abort();
  });
  stalled.arm(options_.body_timeout, &bodies_);
  std::size_t size_bytes = 0;
  bool has_room = true;
  // Keep reading and discarding a rejected body up to a limit, because some clients drop a response that arrives while
  // they are still sending.
  do {
    const std::string_view part = stream->unread();
    size_bytes += part.size();
    request->is_body_too_large = size_bytes > options_.body_bytes_max;
    const std::size_t capacity = request->body.capacity();
    if (has_room && !request->is_body_too_large && size_bytes > capacity) {
      // Reserve at least twice the capacity, because std::string doubles its capacity when it grows.
      has_room = memory->try_hold(std::max(size_bytes, 2 * capacity));
    }
    if (has_room && !request->is_body_too_large) {
      request->body.append(part);
    } else {
      std::string().swap(request->body);
      memory->hold(0);
    }
    stream->consume(part.size());
    if (size_bytes > options_.body_bytes_max + options_.discard_bytes_max) break;
  } while (co_await stream->read_more());
  co_return has_room;
}

Awaitable<void> HttpBridge::serve(Http2Stream* stream) {
  HttpRequest request;
  MemoryShare::Part memory(bodies_);
  if (!stream->is_admitted() || !co_await read_body(stream, &request, &memory)) {
    co_return refuse_for_memory(*stream);
  }
  request.method = stream->method();
  request.target = stream->path();
  request.headers = stream->headers();
  request.received_at = stream->received_at();
  request.origin = stream->origin();
  HttpResponse response = co_await handler_.handle(std::move(request));
  if (!response.parts || stream->method() == "HEAD") co_return send_whole(*stream, std::move(response));
  if (response.is_endless) stream->set_endless();
  if (!stream->is_admitted()) co_return refuse_for_memory(*stream);
  PartsWriter writer(*stream, response, memory);
  co_await response.parts->write_to(&writer);
  writer.finish();
}

}  // namespace whitewater::net
