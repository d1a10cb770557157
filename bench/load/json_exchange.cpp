#include "load/json_exchange.hpp"

namespace whitewater::bench {
namespace {

constexpr std::size_t answer_bytes_max = 2UL << 20;  // a value of a megabyte in base64
constexpr std::size_t quoted_bytes_max = 200;

}  // namespace

JsonExchange::JsonExchange(std::string_view path, const std::string& host, bool asks_timing, Listener& listener)
    : listener_(listener), answer_(answer_bytes_max) {
  head_.append("POST ").append(path).append(" HTTP/1.1\r\nHost: ").append(host).append("\r\n");
  if (asks_timing) head_ += "whitewater-timing: 1\r\n";
  head_ += "Content-Type: application/json\r\nContent-Length: ";
}

void JsonExchange::ask(std::size_t /*slot*/, std::string_view body) {
  is_asked_ = true;
  answer_.clear();
  unsent_.append(head_).append(std::to_string(body.size())).append("\r\n\r\n").append(body);
}

void JsonExchange::append_output(std::string& out) {
  out += unsent_;
  unsent_.clear();
}

bool JsonExchange::take(std::string_view bytes) {
  if (!is_asked_) return false;
  const HttpAnswer::State state = answer_.append(bytes);
  if (state != HttpAnswer::State::complete) return state == HttpAnswer::State::incomplete;
  is_asked_ = false;
  is_last_ = answer_.is_last();
  listener_.on_answer(0, answer());
  return true;
}

Answer JsonExchange::answer() const {
  Answer answer{.outcome = outcome_of(answer_.status(), answer_.body()),
                .body = answer_.body(),
                .size_bytes = answer_.body().size(),
                .timing = answer_.field("server-timing")};
  if (answer.outcome != Outcome::acknowledged) {
    answer.error = "HTTP " + std::to_string(answer_.status()) + ": " + std::string(answer_.body());
  }
  return answer;
}

std::string JsonExchange::describe_error() const {
  if (!is_asked_) return "an answer that nobody asked for";
  return "no HTTP answer, or one that is too long: " + answer_.received().substr(0, quoted_bytes_max);
}

}  // namespace whitewater::bench
