#include "status/call_samples.hpp"

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

namespace whitewater::status {

void CallSamples::keep(Call call) {
  std::vector<Call>& calls = open_.calls;
  calls.push_back(std::move(call));
  std::ranges::push_heap(calls, std::greater(), &Call::priority);
  if (calls.size() <= keys_per_sample) return;
  std::ranges::pop_heap(calls, std::greater(), &Call::priority);
  open_.threshold = calls.back().priority;
  calls.pop_back();
}

void CallSamples::end_sample(base::Duration length) {
  open_.length = length;
  samples_.push_back(std::exchange(open_, {}));
  if (samples_.size() > recent_samples) samples_.pop_front();
}

std::vector<kv::KeyLoad> CallSamples::recent() const {
  struct Sum {
    double reads = 0;
    double tried_writes = 0;
    double bytes = 0;
  };
  std::map<std::string_view, Sum> sums;
  base::Duration length{0};
  for (const Sample& sample : samples_) {
    length += sample.length;
    for (const Call& call : sample.calls) {
      const double weight = std::max(1.0, sample.threshold / call.load.cost());
      Sum& sum = sums[call.key];
      sum.reads += weight * static_cast<double>(call.load.reads);
      sum.tried_writes += weight * static_cast<double>(call.load.tried_writes);
      sum.bytes += weight * static_cast<double>(call.load.bytes);
    }
  }
  if (length <= base::Duration(0)) return {};
  const double minutes = std::chrono::duration<double, std::ratio<60>>(length).count();
  const auto rate = [minutes](double count) { return static_cast<std::uint64_t>(std::round(count / minutes)); };
  std::vector<kv::KeyLoad> loads;
  loads.reserve(sums.size());
  for (const auto& [key, sum] : sums)
    loads.push_back({std::string(key), {rate(sum.reads), rate(sum.tried_writes), rate(sum.bytes)}});
  return loads;
}

}  // namespace whitewater::status
