// ReadSamples: which keys a member's clients have read lately, as a random sample of bounded size. The store knows what was
// written, but a read leaves no trace. Pure. Owned by the KvService; the replica's thread.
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

class ReadSamples {
 public:
  static constexpr std::size_t keys_per_sample = 128;
  static constexpr std::size_t key_bytes_max = 256;  // the rest is cut off
  static constexpr std::size_t keys_max = keys_per_sample * recent_samples;

  // Reservoir sampling: each read of the open sample has the same chance to be kept.
  void on_read(std::string_view key) {
    const std::uint64_t place = open_.reads < keys_per_sample ? open_.reads : rng_.next() % (open_.reads + 1);
    ++open_.reads;
    if (place < keys_per_sample) keep(place, key);
  }
  // Once in each sample_interval.
  void end_sample(base::Duration length);

  // Over the recent_samples. Each key stands for its share of all reads.
  [[nodiscard]] std::vector<kv::KeyReads> recent() const;

 private:
  struct Reservoir {
    std::uint64_t reads = 0;
    std::vector<std::string> keys;
    base::Duration length{0};
  };

  void keep(std::size_t place, std::string_view key);

  base::Rng rng_{1};
  Reservoir open_;
  std::deque<Reservoir> samples_;
};

}  // namespace whitewater::status
