// SharedCount is an atomic counter that several threads may change or read. It uses relaxed memory ordering, so use it
// only for statistics and for limits that tolerate a slightly stale value. Copying it takes a snapshot of the current
// value.
#pragma once

#include <atomic>
#include <cstdint>

namespace whitewater::base {

class SharedCount {
 public:
  SharedCount(std::uint64_t value = 0)
      : value_(value) {}  // NOLINT(google-explicit-constructor): it stands for a number
  ~SharedCount() = default;
  SharedCount(const SharedCount& other) : value_(other) {}
  SharedCount& operator=(const SharedCount& other) {
    if (this != &other) value_.store(other, std::memory_order_relaxed);
    return *this;
  }

  operator std::uint64_t() const {
    return value_.load(std::memory_order_relaxed);
  }  // NOLINT(google-explicit-constructor)
  // The addition wraps around, so adding an unsigned difference that has underflowed decreases the count correctly.
  void operator+=(std::uint64_t more) { value_.fetch_add(more, std::memory_order_relaxed); }
  void operator-=(std::uint64_t less) { value_.fetch_sub(less, std::memory_order_relaxed); }
  void operator++() { *this += 1; }
  void operator--() { *this -= 1; }

 private:
  std::atomic<std::uint64_t> value_;
};

// A guard that increments a SharedCount on construction and decrements it on destruction.
class Counted {
 public:
  explicit Counted(SharedCount& count) : count_(count) { ++count_; }
  ~Counted() { --count_; }
  Counted(const Counted&) = delete;
  Counted& operator=(const Counted&) = delete;

 private:
  SharedCount& count_;
};

}  // namespace whitewater::base
