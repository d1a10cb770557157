#include "load/stream_exchange.hpp"

#include <boost/endian/conversion.hpp>
#include <utility>

namespace whitewater::bench {
namespace {

// etcd sends a watcher that is behind the events of 1,000 revisions in one message.
constexpr std::size_t message_bytes_max = 256UL << 20;

std::size_t calls_of(const ExchangeSetup& setup) {
  return setup.method.kind == Method::Kind::pipelined ? 1 : setup.slots;
}

}  // namespace

StreamExchange::StreamExchange(const ExchangeSetup& setup, std::string host, Listener& listener)
    : GrpcSession(setup.method.path, std::move(host), calls_of(setup)),
      listener_(listener),
      is_pipelined_(setup.method.kind == Method::Kind::pipelined),
      incomplete_(calls_of(setup)) {}

void StreamExchange::ask(std::size_t slot, std::string_view body) {
  if (is_pipelined_) waiting_.push_back(slot);
  send(is_pipelined_ ? 0 : slot, body, false);
}

// A message that has come in one piece is read where it lies.
bool StreamExchange::on_data(std::size_t call, std::string_view bytes) {
  std::string& incomplete = incomplete_[call];
  const bool is_continued = !incomplete.empty();
  std::string_view rest = is_continued ? std::string_view(incomplete.append(bytes)) : bytes;
  while (rest.size() >= grpc_prefix_bytes) {
    const std::size_t size_bytes = boost::endian::load_big_u32(reinterpret_cast<const unsigned char*>(rest.data()) + 1);
    if (size_bytes > message_bytes_max) return refuse("a message is too long");
    if (rest.size() < grpc_prefix_bytes + size_bytes) break;
    if (!on_message(call, rest.substr(grpc_prefix_bytes, size_bytes))) return false;
    rest.remove_prefix(grpc_prefix_bytes + size_bytes);
  }
  if (is_continued) {
    incomplete.erase(0, incomplete.size() - rest.size());
  } else {
    incomplete = rest;
  }
  return true;
}

bool StreamExchange::on_message(std::size_t call, std::string_view message) {
  std::size_t slot = call;
  if (is_pipelined_) {
    if (waiting_.empty()) return refuse("an answer that nobody asked for");
    slot = waiting_.front();
    waiting_.pop_front();
  }
  listener_.on_answer(slot, {.outcome = Outcome::acknowledged, .body = message, .size_bytes = message.size()});
  return true;
}

void StreamExchange::on_end(std::size_t call, Answer status) {
  incomplete_[call].clear();
  if (status.outcome == Outcome::acknowledged) status = {.error = "the server has ended the stream"};
  if (!is_pipelined_) return listener_.on_answer(call, status);
  for (const std::size_t slot : std::exchange(waiting_, {})) listener_.on_answer(slot, status);
}

}  // namespace whitewater::bench
