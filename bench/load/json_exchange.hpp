// JsonExchange: etcd's JSON gateway over HTTP/1.1, one request at a time. One connection's; no socket here.
#pragma once

#include "load/exchange.hpp"
#include "load/http_answer.hpp"

namespace whitewater::bench {

class JsonExchange final : public Exchange {
 public:
  JsonExchange(std::string_view path, const std::string& host, bool asks_timing, Listener& listener);

  void ask(std::size_t slot, std::string_view body) override;
  void append_output(std::string& out) override;
  [[nodiscard]] bool take(std::string_view bytes) override;
  [[nodiscard]] bool is_last() const override { return is_last_; }
  [[nodiscard]] std::string describe_error() const override;

 private:
  [[nodiscard]] Answer answer() const;

  Listener& listener_;
  std::string head_;  // up to the value of Content-Length
  std::string unsent_;
  HttpAnswer answer_;
  bool is_asked_ = false;
  bool is_last_ = false;
};

}  // namespace whitewater::bench
