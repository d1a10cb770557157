// CallSamples: which keys a member's clients have called for lately, as a random sample of bounded size. The store knows what
// was written, but a read and a failed write leave no trace. A call is the likelier to be kept the more it costs, so a few
// large lists are not lost among many small reads (priority sampling, by Duffield, Lund and Thorup). Pure. Owned by the
// KvService; the replica's thread.
#pragma once

#include <cstdint>
#include <deque>
#include <string>
#include <string_view>
#include <vector>

#include "base/rng.hpp"
#include "base/time.hpp"
#include "kv/prefix_use.hpp"
#include "status/busy_clients.hpp"

namespace whitewater::status {

class CallSamples {
 public:
  static constexpr std::size_t keys_per_sample = 256;
  static constexpr std::size_t key_bytes_max = 256;  // the rest is cut off

  void on_read(std::string_view key) { offer(key, {.reads = 1}); }
  void on_answer(std::string_view key, std::size_t bytes) { offer(key, {.bytes = bytes}); }
  // Whatever becomes of it.
  void on_write(std::string_view key, std::size_t bytes) { offer(key, {.tried_writes = 1, .bytes = bytes}); }
  // Once in each sample_interval.
  void end_sample(base::Duration length);

  // For a minute, over the recent_samples. Each key also stands for calls that were not kept.
  [[nodiscard]] std::vector<kv::KeyLoad> recent() const;

 private:
  struct Call {
    double priority = 0;
    kv::CallLoad load;
    std::string key;
  };
  struct Sample {
    std::vector<Call> calls;  // a heap, the lowest priority first
    double threshold = 0;     // the highest priority of the calls that are not kept
    base::Duration length{0};
  };

  void offer(std::string_view key, const kv::CallLoad& load) {
    const double priority = load.cost() * 0x1p53 / static_cast<double>((rng_.next() >> 11U) + 1);
    if (priority > open_.threshold) keep({priority, load, std::string(key.substr(0, key_bytes_max))});
  }
  void keep(Call call);

  base::Rng rng_{1};
  Sample open_;
  std::deque<Sample> samples_;
};

}  // namespace whitewater::status
