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
constexpr std::size_t usual_head_bytes = 192;  // of a line: its header, and a watch's id
// Of a line at once. The longest event that the cache takes fits.
constexpr std::size_t line_part_bytes_max = 2 * api::JsonEventCache::event_bytes_max;
constexpr std::string_view line_begin = R"({"result":)";
constexpr std::string_view line_close = "}\n";

// Encodes a message piece by piece, and keeps only the size.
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
    // A million empty messages fit into a body, and a leader that reads for a second without a break loses its
    // leadership.
    if (++read_count_ % messages_per_turn == 0) co_await boost::asio::post(net::use_awaitable);
    const std::string_view message = take_json_message(&rest_);
    if (message.empty()) {
      rest_ = {};
      std::string().swap(messages_);
      writer_->on_request_released();
      co_return std::nullopt;
    }
    // The limit on the body bounds its messages.
    auto request = api::decode_json_request(method_, message, std::numeric_limits<std::size_t>::max());
    if (!request) refuse(request.error());
    co_return std::move(*request);
  }

  // Some clients take each chunk for a message, so a line is one chunk however many parts it is written in.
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

  // The line holds all fields before the events. A comma and the list's name follow, and at the end a brace.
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

  // Events are the last field of their response.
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
      // A long event is encoded as its client takes it.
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
    // No line can begin within another one.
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
  std::string_view rest_;  // of them
  std::size_t read_count_ = 0;
  net::HttpBodyWriter* writer_ = nullptr;
  std::optional<api::JsonEncoder> line_;  // while it is written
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
  response.is_endless = true;
  return response;
}

}  // namespace whitewater::gateway
