// CallSamples keeps a bounded random sample of a member's recent client requests, with their keys. Reads and failed
// writes leave no trace in the store, so only this sample shows their load.
//
// Expensive requests are more likely to be kept, so a few large range reads are not lost among many small reads. The
// method is priority sampling, by Duffield, Lund and Thorup. The class does no I/O, and KvService uses it on the
// replica's thread.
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
  static constexpr std::size_t key_bytes_max = 256;  // Longer keys are truncated to this size.

  void on_read(std::string_view key) { offer(key, {.reads = 1}); }
  void on_answer(std::string_view key, std::size_t bytes) { offer(key, {.bytes = bytes}); }
  // Records an attempted write, whether or not it succeeds later.
  void on_write(std::string_view key, std::size_t bytes) { offer(key, {.tried_writes = 1, .bytes = bytes}); }
  // Ends the current sample, which lasted `length`, and begins the next. The owner calls this once per sample_interval.
  void end_sample(base::Duration length);

  // Returns the estimated load per minute on each sampled key, averaged over the last `recent_samples` samples. The
  // numbers are scaled up to account for the requests that the sampling dropped.
  [[nodiscard]] std::vector<kv::KeyLoad> recent() const;

 private:
  struct Call {
    double priority = 0;
    kv::CallLoad load;
    std::string key;
  };
  struct Sample {
    std::vector<Call> calls;  // The sampled requests, as a min-heap ordered by priority.
    // A request enters the sample only if its priority exceeds this threshold. Priorities are random, but weighted by
    // the request's cost. When the sample overflows, the request with the lowest priority is evicted, and its priority
    // becomes the threshold.
    double threshold = 0;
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
