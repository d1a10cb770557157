#include "gateway/http/json_stream.hpp"

#include <boost/asio/post.hpp>
#include <utility>

#include "api/json/writer.hpp"
#include "gateway/http/json_body.hpp"
#include "net/refusals.hpp"

namespace whitewater::gateway {
namespace {

constexpr std::string_view white_space = " \t\r\n";
constexpr std::size_t messages_per_turn = 256;
// The typical size of the fixed part of a response line, which consists of the response header and a watch id.
constexpr std::size_t usual_head_bytes = 192;
// The maximum number of bytes of a response line that are encoded at once. The longest event that the JSON event cache
// accepts fits into this size.
constexpr std::size_t line_part_bytes_max = 2 * api::JsonEventCache::event_bytes_max;
constexpr std::string_view line_begin = R"({"result":)";
constexpr std::string_view line_close = "}\n";
constexpr std::string_view keep_alive_method = "/etcdserverpb.Lease/LeaseKeepAlive";

// Returns the size of `reply` in JSON. It encodes the reply piece by piece and discards the text, so it needs little
// memory.
std::size_t measure_json(const api::MessageType& type, const service::Reply<api::Response>& reply) {
  api::JsonEncoder encoder(type);
  api::Outline outline = api::outline_of(reply.header, reply.response);
  std::size_t size_bytes = 0;
  for (std::string_view piece = outline.next(); !piece.empty(); piece = outline.next()) {
    while (!piece.empty()) {
      encoder.add(piece, line_part_bytes_max);
      size_bytes += encoder.text().size();
      encoder.text().clear();
    }
  }
  encoder.end();
  return size_bytes + encoder.text().size();
}

// Returns the length of the JSON object at the start of `text`. It only matches the braces; the JSON parser validates
// the content later.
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

class JsonStream final : public net::HttpBody, private service::ClientStream {
 public:
  JsonStream(service::Boundary& services, api::JsonEventCache& events, const api::Method& method, std::string messages,
             service::CallContext context)
      : services_(services),
        events_(events),
        method_(method),
        context_(std::move(context)),
        messages_(std::move(messages)),
        rest_(messages_) {}
  JsonStream(const JsonStream&) = delete;
  JsonStream& operator=(const JsonStream&) = delete;

  net::Awaitable<void> write_to(net::HttpBodyWriter* writer) override {
    writer_ = writer;
    const service::StreamEnd end = co_await services_.stream(&method_, this, &context_);
    if (!end) end_with(end.error());
  }

 private:
  net::Awaitable<std::optional<api::Request>> read() override {
    // Yield to the event loop periodically. A request body can hold a million empty messages, and a leader that parses
    // for a second without yielding loses its leadership.
    if (++read_count_ % messages_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
    const std::string_view message = take_json_message(&rest_);
    if (message.empty()) {
      rest_ = {};
      std::string().swap(messages_);
      writer_->on_request_released();
      co_return std::nullopt;
    }
    // No size limit is needed for a single message, because the limit on the request body already bounds it.
    auto request = api::decode_json_request(method_, message, std::numeric_limits<std::size_t>::max());
    if (!request) refuse(request.error());
    co_return std::move(*request);
  }

  // Writes a response message as one line of JSON. Some clients treat each HTTP chunk as a message, so a line is always
  // a single chunk, even if it is written in several parts.
  net::Awaitable<void> write(service::Reply<api::Response> reply) override {
    if (const auto refused = service::read_pairs(reply.response)) {
      end_with(*refused);
      net::throw_cancelled();
    }
    const api::MessagePart part = api::part_of(reply.response);
    if (part.is_first) line_.emplace(*method_.response, std::string(line_begin));
    const std::size_t expected_bytes = usual_head_bytes + api::base64_size_bytes(api::memory_bytes(reply.response));
    const std::size_t limit_bytes = part_bytes(writer_->answers(), line_part_bytes_max);
    line_->text().reserve(std::min(expected_bytes, limit_bytes));
    if (auto* watch = std::get_if<api::WatchResponse>(&reply.response)) {
      const api::WatchResponse changes{.events = std::exchange(watch->events, {}),
                                       .previous = std::exchange(watch->previous, {})};
      add_whole(reply);
      if (part.is_first) begin_watch_chunk(api::events_json_bytes(changes) + watch->later_json_bytes);
      co_await write_events(&changes);
    } else if (expected_bytes <= limit_bytes) {
      add_whole(reply);
    } else {
      writer_->begin_chunk(line_begin.size() + measure_json(*method_.response, reply) + line_close.size());
      co_await write_in_parts(writer_, &*line_, &reply, line_part_bytes_max);
    }
    if (part.later_bytes > 0) co_return co_await writer_->write(std::exchange(line_->text(), {}));
    line_->end();
    std::string last_part = std::move(line_->text().append(line_close));
    line_.reset();
    co_await writer_->write(std::move(last_part));
  }

  // Begins the HTTP chunk that holds one watch response as a line of JSON. The chunk header needs the total size, but
  // `line_` has only the fields before the events so far. So add the sizes of a comma, the event list's name, the
  // events and the closing brace.
  void begin_watch_chunk(std::size_t events_bytes) {
    const std::size_t list_bytes = events_bytes == 0 ? 0 : 1 + events_.field().json_prefix.size() + events_bytes;
    writer_->begin_chunk(line_->text().size() + list_bytes + 1 + line_close.size());
  }

  void add_whole(const service::Reply<api::Response>& reply) {
    std::string wire;
    api::append_response(reply.header, reply.response, wire);
    std::string_view piece = wire;
    line_->add(piece);
  }

  // Appends a watch response's events to the current line. They can be appended separately because they are the last
  // field of the response.
  net::Awaitable<void> write_events(const api::WatchResponse* changes) {
    for (std::size_t i = 0; i < changes->events.size(); ++i) {
      const std::size_t limit_bytes = part_bytes(writer_->answers(), line_part_bytes_max);
      if (line_->text().size() >= limit_bytes) co_await writer_->write(std::exchange(line_->text(), {}));
      const api::SharedEvent& event = changes->events[i];
      const api::HeldEvent* previous = changes->previous_of(i);
      const std::size_t size_bytes = api::event_size_bytes(*event, previous);
      if (size_bytes <= std::min(limit_bytes / 2, api::JsonEventCache::event_bytes_max)) {
        line_->add_text(events_.field(), events_.text_of(event, previous));
        continue;
      }
      // Encode a long event in parts, at the pace at which the client reads it.
      api::WatchResponse one{.events = {event}, .is_continuation = true};
      if (previous != nullptr) one.previous = {changes->previous[i]};
      const service::Reply<api::Response> part{{}, std::move(one)};
      co_await write_in_parts(writer_, &*line_, &part, line_part_bytes_max);
    }
  }

  [[noreturn]] void refuse(const api::Status& refusal) override {
    ++net::count_of(net::RefusalKind::request_message);
    end_with(refusal);
    net::throw_cancelled();
  }
  [[nodiscard]] base::Duration stalled_for() const override { return writer_->stalled_for(); }
  void abort() override { writer_->abort(); }

  void end_with(const api::Status& refusal) {
    // Each message of the stream, including an error, is one line of JSON. If a message is only partly written, the
    // error cannot follow it, so abort the HTTP response instead.
    if (line_) return writer_->abort();
    if (net::HttpResponse* head = writer_->unsent_head()) {
      head->status = static_cast<unsigned>(api::http_status(refusal.code));
    }
    writer_->end(encode_stream_error(refusal));
  }

  service::Boundary& services_;
  api::JsonEventCache& events_;
  const api::Method& method_;
  service::CallContext context_;
  std::string messages_;
  std::string_view rest_;  // The part of `messages_` that has not been read yet.
  std::size_t read_count_ = 0;
  net::HttpBodyWriter* writer_ = nullptr;
  // The encoder of the response line that is being written. It is empty between lines.
  std::optional<api::JsonEncoder> line_;
};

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

net::HttpResponse open_json_stream(service::Boundary& services, api::JsonEventCache& events, const api::Method& method,
                                   std::string messages, service::CallContext context) {
  net::HttpResponse response =
      json_response(std::make_shared<JsonStream>(services, events, method, std::move(messages), std::move(context)));
  // The request's body already holds all its lease renewals, so that stream ends once they are answered. A stopping
  // server must finish it like any other request.
  response.is_endless = method.name != keep_alive_method;
  return response;
}

}  // namespace whitewater::gateway
