// What the source of a standby answers over HTTP/2, read by the product's client over loopback. Whatever comes, the calls
// end when the connection does.
#include "net/http2/grpc_channel.hpp"

#include <netinet/in.h>

#include "fuzz/connection.hpp"
#include "fuzz/http2_frames.hpp"

namespace whitewater::fuzz {
namespace {

using Call = net::GrpcChannel::Call;

struct Listener {
  Listener() : socket(::socket(AF_INET, SOCK_STREAM, 0)) {
    sockaddr_in address{.sin_family = AF_INET, .sin_port = 0, .sin_addr = {htonl(INADDR_LOOPBACK)}, .sin_zero = {}};
    socklen_t size = sizeof address;
    auto* name = reinterpret_cast<sockaddr*>(&address);
    WW_ASSERT(::bind(socket.get(), name, size) == 0 && ::listen(socket.get(), 1) == 0);
    WW_ASSERT(::getsockname(socket.get(), name, &size) == 0);
    endpoint = {boost::asio::ip::address_v4::loopback(), ntohs(address.sin_port)};
  }

  base::UniqueFd socket;
  net::Endpoint endpoint;
};

net::Awaitable<void> call(net::TaskGroup* tasks, std::string answer) {
  static const Listener listener;
  const base::Instant deadline = net::now() + base::seconds(30);
  const auto channel = co_await net::GrpcChannel::connect(tasks, {listener.endpoint, "a"}, base::seconds(30));
  WW_ASSERT(channel.has_value());
  const base::UniqueFd server(::accept(listener.socket.get(), nullptr, nullptr));
  // A reset leaves no socket in TIME_WAIT, so a long run does not use up the ports.
  const linger reset{1, 0};
  WW_ASSERT(::setsockopt(server.get(), SOL_SOCKET, SO_LINGER, &reset, sizeof reset) == 0);
  const std::array<std::string, 1> request{"abc"};
  Call whole(*channel, "/a.B/C", {}, request);
  Call parted(*channel, "/a.B/C", {}, request, Call::Form::stream_in_parts);
  WW_ASSERT(::send(server.get(), answer.data(), answer.size(), 0) == static_cast<ssize_t>(answer.size()));
  ::shutdown(server.get(), SHUT_WR);
  std::size_t read_bytes = 0;
  while (const auto message = co_await whole.next(deadline)) read_bytes += message->size();
  while (const auto part = co_await parted.next_part(deadline)) read_bytes += part->bytes.size();
  WW_ASSERT(read_bytes <= answer.size());
  WW_ASSERT_MSG(whole.end().has_value() && parted.end().has_value(), "a call outlives its connection");
}

net::Awaitable<void> call_and_join(net::Executor executor, std::string answer) {
  net::TaskGroup tasks(executor);
  tasks.spawn(call(&tasks, std::move(answer)));
  co_await tasks.join();
}

}  // namespace

void fuzz_one(std::string_view input) {
  net::IoContext context(1);
  boost::asio::co_spawn(context, call_and_join(context.get_executor(), frame(settings, 0, 0, {}).append(input)),
                        [](const std::exception_ptr& failure) { WW_ASSERT(failure == nullptr); });
  context.run();
}

std::vector<std::string> fuzz_seeds() {
  const std::string head = field(":status", "200") + field("content-type", "application/grpc");
  const std::string message("\0\0\0\0\3abc", 8);
  std::vector<std::string> seeds;
  for (const std::uint8_t stream : {1, 3}) {
    seeds.push_back(frame(headers, end_headers, stream, head) + frame(data, 0, stream, message + message) +
                    frame(headers, end_headers | end_stream, stream, field("grpc-status", "0")));
    seeds.push_back(frame(headers, end_headers | end_stream, stream,
                          head + field("grpc-status", "14") + field("grpc-message", "no%20leader")));
  }
  return seeds;
}

}  // namespace whitewater::fuzz
