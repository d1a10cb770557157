// A peer message as one contiguous string, for tests, fuzzing and benchmarks.
#pragma once

#include <string>
#include <utility>

#include "net/peer/message_codec.hpp"

namespace whitewater::net {

class StringSink final : public MessageSink {
 public:
  std::string& inline_bytes() override { return out_; }
  void payload(const base::SharedBytes& bytes) override { out_.append(bytes.view()); }
  std::string take() { return std::move(out_); }

 private:
  std::string out_;
};

inline std::string encode_message(const core::Message& message) {
  StringSink sink;
  encode_message(message, sink);
  return sink.take();
}

}  // namespace whitewater::net
