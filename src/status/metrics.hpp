// A registry of counters, gauges and histograms that exports them in the Prometheus text format 0.0.4. The server owns
// it and uses it only on the replica's thread, so an increment is a plain addition without atomics
// (docs/decisions/0006-metrics.md). References that the registry returns stay valid as long as the registry lives. The
// individual metrics are defined in server_metrics.hpp.
#pragma once

#include <array>
#include <bit>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

namespace whitewater::status {

class Counter {
 public:
  void add() { value_ += 1; }
  template <class Number>
    requires std::is_arithmetic_v<Number>
  void add(Number amount) {
    value_ += static_cast<double>(amount);
  }
  // Overwrites the value, for a counter that mirrors a total kept elsewhere. If that total starts again at 0,
  // Prometheus sees an ordinary counter reset.
  void set(double value) { value_ = value; }
  [[nodiscard]] double value() const { return value_; }

 private:
  double value_ = 0;
};

class Gauge {
 public:
  void set(double value) { value_ = value; }
  [[nodiscard]] double value() const { return value_; }

 private:
  double value_ = 0;
};

// The upper bounds of a histogram's buckets in ascending order, without +Inf.
using Buckets = std::vector<double>;
[[nodiscard]] Buckets exponential_buckets(double start, double factor, std::size_t count);
// Returns bucket bounds from 5 µs to 10 s, six per decade. They are fine enough to estimate the p50 and p99 latency of
// a request's stage.
[[nodiscard]] const Buckets& latency_buckets_seconds();

// A histogram with fixed buckets. record() takes only a few nanoseconds. It uses the value's exponent and top mantissa
// bit to look up the first bucket that could hold the value, and then compares only a few bounds from there.
class Histogram {
 public:
  explicit Histogram(Buckets upper_bounds);
  void record(double value) {
    std::size_t bucket = first_[slot_of(value)];
    while (bucket < upper_bounds_.size() && value > upper_bounds_[bucket]) ++bucket;
    ++counts_[bucket];
    sum_ += value;
  }
  void record_ns(std::int64_t nanoseconds) { record(static_cast<double>(nanoseconds) * 1e-9); }

  [[nodiscard]] std::uint64_t count() const;
  [[nodiscard]] double sum() const { return sum_; }
  [[nodiscard]] std::span<const double> upper_bounds() const { return upper_bounds_; }
  // Returns the number of values in each bucket. The last element is the +Inf bucket.
  [[nodiscard]] std::span<const std::uint64_t> counts() const { return counts_; }

 private:
  // Shifting a double's bits right by this amount leaves its exponent and top mantissa bit. Those bits select an
  // element of `first_`, the table that maps a value's magnitude to a histogram bucket.
  static constexpr std::uint64_t slot_shift = 51;
  // The exponent and top mantissa bit of the double 2^-40, the smallest magnitude that the histogram's bucket lookup
  // distinguishes. That is small enough for latencies, because 2^-40 seconds is less than a nanosecond.
  static constexpr std::uint64_t slot_lowest = std::uint64_t{1023 - 40} << 1;
  // The size of `first_`, the table that maps a value's magnitude to a bucket. It has two slots for each of the 88
  // powers of two from 2^-40 to 2^48.
  static constexpr std::size_t slot_count = 2 * 88;
  static std::size_t slot_of(double value) {
    // For a negative value or NaN, `slot` is past the end of the table. The next line maps such values to slot 0.
    const std::uint64_t slot = std::bit_cast<std::uint64_t>(value) >> slot_shift;
    if (slot < slot_lowest || !(value > 0)) return 0;
    return slot - slot_lowest < slot_count ? slot - slot_lowest : slot_count - 1;
  }

  Buckets upper_bounds_;
  std::array<std::uint8_t, slot_count> first_{};
  std::vector<std::uint64_t> counts_;
  double sum_ = 0;
};

// A list of label names and values, in the order in which they are printed. Values may contain any UTF-8.
using Labels = std::vector<std::pair<std::string, std::string>>;
// The maximum number of label sets in one metric family. Beyond it, all new label sets share one series whose label
// values are "other". This keeps labels that come from the network, such as client versions and peers, from growing
// memory without bound.
inline constexpr std::size_t family_children_max = 512;
inline constexpr std::size_t histogram_buckets_max = 200;

class Registry {
 public:
  Registry();
  ~Registry();
  Registry(const Registry&) = delete;
  Registry& operator=(const Registry&) = delete;

  // These functions return the metric with the given name and labels, and create it on first use. The first call for a
  // name fixes the family's kind, help text and label names. An assertion fails if a later call disagrees, or if a name
  // or label violates Prometheus's grammar.
  Counter& counter(std::string_view name, std::string_view help, Labels labels = {});
  Gauge& gauge(std::string_view name, std::string_view help, Labels labels = {});
  Histogram& histogram(std::string_view name, std::string_view help, const Buckets& upper_bounds, Labels labels = {});
  // These functions register a metric whose value is kept elsewhere. `read` is called at each scrape to get the value.
  void counter_callback(std::string_view name, std::string_view help, std::function<double()> read, Labels labels = {});
  void gauge_callback(std::string_view name, std::string_view help, std::function<double()> read, Labels labels = {});
  // Registers a function that runs at the start of each scrape, for example to read one snapshot and set many gauges
  // from it.
  void on_scrape(std::function<void()> prepare);

  // Returns all metrics in the Prometheus text format. Families are sorted by name, and their series by label values.
  [[nodiscard]] std::string expose() const;

 private:
  struct Child;
  struct Family;
  enum class Kind : std::uint8_t { counter, gauge, histogram };
  Family& family(Kind kind, std::string_view name, std::string_view help, const Labels& labels);
  static Child& child(Family& family, Labels labels);

  std::map<std::string, std::unique_ptr<Family>, std::less<>> families_;
  std::vector<std::function<void()>> prepare_;
};

}  // namespace whitewater::status
