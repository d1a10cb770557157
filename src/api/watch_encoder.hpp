// WatchEncoder: the bytes of a watch's response, without a copy of its events: it puts the pairs, which are encoded once
// for all watchers, between the few bytes that differ. Pure; lives while the response is written. Each codec makes its own.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "api/watch.hpp"

namespace whitewater::api {

class WatchEncoder {
 public:
  struct Syntax {
    HeldEvent::Codec codec;
    std::string (*encode_pair)(const kv::KeyValue& pair);
    // Appends what stands before the pair of an event; at least one byte.
    void (*begin_event)(const WatchResponse& response, std::size_t event, std::string& out);
    std::string_view before_previous;  // not empty
  };

  // `syntax` and `response` outlive it.
  WatchEncoder(const Syntax& syntax, const WatchResponse& response, std::string head, std::string tail)
      : syntax_(syntax), response_(response), text_(std::move(head)), tail_(std::move(tail)) {}

  // The next bytes, valid until the next call; none at the end.
  [[nodiscard]] std::string_view next() {
    if (std::exchange(has_begun_, true)) text_.clear();
    if (event_ == response_.events.size()) return text_.append(std::exchange(tail_, {}));
    const std::size_t event = event_;
    const HeldEvent* previous = response_.previous_of(event);
    const int step = step_++;
    if (step_ == (previous != nullptr ? 4 : 2)) {
      step_ = 0;
      ++event_;
    }
    if (step == 1) return response_.events[event]->encoded(syntax_.codec, syntax_.encode_pair);
    if (step == 2) return syntax_.before_previous;
    if (step == 3 && previous != nullptr) return previous->encoded(syntax_.codec, syntax_.encode_pair);
    syntax_.begin_event(response_, event, text_);
    return text_;
  }

 private:
  const Syntax& syntax_;
  const WatchResponse& response_;
  std::string text_;
  std::string tail_;
  bool has_begun_ = false;
  std::size_t event_ = 0;
  int step_ = 0;  // of the event: its beginning, its pair, the name of the previous pair, that pair
};

}  // namespace whitewater::api
