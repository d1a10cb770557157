// A client's HTTP/2 connection, served by the server's own code over a socket pair: any bytes at all, and gRPC messages
// that are cut into frames anywhere. Whatever comes, the connection ends and gives back all that it held, what it sends
// are whole frames, and the messages that arrive are those that a straightforward reader of gRPC's framing finds.
#include "fuzz/connection.hpp"
#include "fuzz/http2_frames.hpp"
#include "gateway/grpc/call.hpp"
#include "net/http2/server.hpp"

namespace whitewater::fuzz {
namespace {

constexpr std::string_view preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
constexpr std::size_t frame_bytes_max = 16384;
constexpr std::size_t message_head_bytes = 5;

std::string request_head(std::uint8_t stream) {
  return frame(headers, end_headers, stream,
               field(":method", "POST") + field(":scheme", "http") + field(":path", "/a.B/C"));
}

// What one stream's messages are, and whether what follows on them is in order.
struct Heard {
  std::vector<std::string> messages;
  bool is_refused = false;
  bool operator==(const Heard&) const = default;
};

Heard read_naively(std::string_view body) {
  Heard heard;
  while (!body.empty()) {
    if (body.size() < message_head_bytes) return {heard.messages, true};
    std::size_t size = 0;
    for (std::size_t i = 1; i < message_head_bytes; ++i) size = size << 8 | static_cast<std::uint8_t>(body[i]);
    const bool is_whole = body.front() == 0 && size <= body.size() - message_head_bytes;
    if (!is_whole) return {heard.messages, true};
    heard.messages.emplace_back(body.substr(message_head_bytes, size));
    body.remove_prefix(message_head_bytes + size);
  }
  return heard;
}

// Reads every message, and answers each with itself.
class Echo final : public net::Http2Handler {
 public:
  Echo(net::Watchdog& watchdog, net::MemoryShare& bodies) : watchdog_(watchdog), bodies_(bodies) {}

  net::Awaitable<void> serve(net::Http2Stream* stream) override {
    gateway::GrpcCall call(*stream, watchdog_, bodies_, 2UL << 20);
    Heard& heard = heard_.emplace_back();
    while (true) {
      const auto message = co_await call.read();
      if (!message) {
        heard.is_refused = true;
        co_return call.end(message.error());
      }
      if (!*message) co_return call.end();
      heard.messages.emplace_back(**message);
      call.write(gateway::GrpcCall::begin_message().append(**message));
    }
  }
  [[nodiscard]] const std::deque<Heard>& heard() const { return heard_; }

 private:
  net::Watchdog& watchdog_;
  net::MemoryShare& bodies_;
  std::deque<Heard> heard_;
};

void check_frames(std::string_view sent) {
  bool is_first = true;
  while (!sent.empty()) {
    WW_ASSERT_MSG(sent.size() >= frame_head_bytes, "a frame is cut");
    const std::size_t size = static_cast<std::uint8_t>(sent[0]) << 16 | static_cast<std::uint8_t>(sent[1]) << 8 |
                             static_cast<std::uint8_t>(sent[2]);
    WW_ASSERT(size <= frame_bytes_max);
    WW_ASSERT_MSG(sent.size() >= frame_head_bytes + size, "a frame is cut");
    WW_ASSERT(!is_first || sent[3] == settings);
    is_first = false;
    sent.remove_prefix(frame_head_bytes + size);
  }
}

// What the handler of a new server has heard of `bytes`.
std::deque<Heard> serve(std::string_view bytes, std::size_t piece_bytes) {
  net::IoContext context(1);
  net::Watchdog watchdog;
  net::MemoryShare bodies;
  net::MemoryShare answers;
  Echo echo(watchdog, bodies);
  {
    net::Http2Server server(context.get_executor(), echo, watchdog, bodies, answers);
    check_frames(converse(context, server, bytes, piece_bytes));
    WW_ASSERT(server.counters().open_connections == 0);
    WW_ASSERT(server.counters().open_streams == 0);
  }
  WW_ASSERT_MSG(bodies.held_bytes() == 0, "the memory of requests is given back");
  WW_ASSERT_MSG(answers.held_bytes() == 0, "the memory of answers is given back");
  return echo.heard();
}

}  // namespace

void fuzz_one(std::string_view input) {
  Choices choices(input);
  const std::size_t piece_bytes = choices.chance(4) ? 1 + choices.u8() : input.size() + 1024;
  std::string stream(preface);
  stream += frame(settings, 0, 0, {});
  if (choices.chance(2)) {
    // With the beginning of a connection before them the bytes get further.
    (void)serve(choices.chance(4) ? std::string(choices.rest()) : stream.append(choices.rest()), piece_bytes);
    return;
  }
  stream += request_head(1);
  std::string body;
  while (!choices.empty()) {
    const std::string_view piece = choices.short_bytes();
    body += piece;
    stream += frame(data, 0, 1, piece);
  }
  stream += frame(data, end_stream, 1, {});
  const std::deque<Heard> heard = serve(stream, piece_bytes);
  WW_ASSERT(heard.size() == 1);
  WW_ASSERT_MSG(heard.front() == read_naively(body), "the messages are those of the stream");
}

std::vector<std::string> fuzz_seeds() {
  const std::string message("\0\0\0\0\3abc", 8);
  std::string pieces;
  for (const std::string_view piece : {std::string_view(message), std::string_view(message).substr(0, 3),
                                       std::string_view(message).substr(3), std::string_view("\0\0\0\0\0", 5)}) {
    pieces += static_cast<char>(piece.size());
    pieces += piece;
  }
  const std::string request = request_head(1) + frame(data, end_stream, 1, message);
  // They begin with whether the connection takes pieces, and of which size; any bytes or messages; with a beginning.
  return {"\1\1" + pieces, std::string("\0\6\1", 3) + pieces, std::string("\1\0\1", 3) + request,
          std::string("\1\0\1", 3) + request_head(1) + request_head(3) + frame(data, 0, 3, message + message),
          std::string("\1\0\0", 3) + std::string(preface) + frame(settings, 0, 0, std::string("\0\3\0\0\0\1", 6)) +
              request};
}

}  // namespace whitewater::fuzz
