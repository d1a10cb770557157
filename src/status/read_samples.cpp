#include "status/read_samples.hpp"

#include <map>
#include <utility>

namespace whitewater::status {

void ReadSamples::keep(std::size_t place, std::string_view key) {
  if (place == open_.keys.size()) open_.keys.emplace_back();
  open_.keys.at(place) = key.substr(0, key_bytes_max);
}

void ReadSamples::end_sample(base::Duration length) {
  open_.length = length;
  samples_.push_back(std::exchange(open_, {}));
  if (samples_.size() > recent_samples) samples_.pop_front();
}

std::vector<kv::KeyReads> ReadSamples::recent() const {
  // In parts of a read, so that the shares of a sample add up.
  std::map<std::string_view, std::uint64_t> parts;
  base::Duration length{0};
  for (const Reservoir& sample : samples_) {
    length += sample.length;
    for (const std::string& key : sample.keys) parts[key] += sample.reads * keys_per_sample / sample.keys.size();
  }
  std::vector<kv::KeyReads> reads;
  reads.reserve(parts.size());
  for (const auto& [key, count] : parts)
    reads.push_back({std::string(key), per_minute(count, length * keys_per_sample)});
  return reads;
}

}  // namespace whitewater::status
