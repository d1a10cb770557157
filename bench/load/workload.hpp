// Workload: what a load asks for, and what it makes of the answers. The load decides when and on which connection.
// No clock and no socket here.
#pragma once

#include <cstdint>
#include <deque>
#include <memory>
#include <string>

#include "load/exchange.hpp"
#include "load/options.hpp"

namespace whitewater::bench {

// What an acknowledged answer means.
struct Verdict {
  // It is not the answer that was hoped for: a read found no key, a comparison failed, a lease has another TTL.
  bool is_missed = false;
  std::int64_t written_revision = 0;  // of a put or an update that has changed its key
  std::size_t watched_prefix = 0;     // which of WatchOptions::prefixes that key has
};

class Workload {
 public:
  virtual ~Workload() = default;

  [[nodiscard]] virtual Method method() const = 0;
  // Appends the next request to `body`. The result is a ticket, which comes back with the request's end.
  virtual std::uint64_t ask(std::string& body) = 0;
  virtual Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) = 0;
  virtual void on_error(std::uint64_t /*ticket*/, std::string_view /*error*/) {}

  [[nodiscard]] virtual bool can_ask() const { return true; }
  [[nodiscard]] virtual bool is_finite() const { return false; }
  [[nodiscard]] virtual bool is_done() const { return false; }
};

// A workload of so many numbered tasks, each of which is asked for until it is acknowledged. Its tickets are these numbers.
class FiniteWorkload : public Workload {
 public:
  std::uint64_t ask(std::string& body) final;
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) final;
  void on_error(std::uint64_t ticket, std::string_view error) override;

  [[nodiscard]] bool can_ask() const final { return next_ < task_count_ || !again_.empty(); }
  [[nodiscard]] bool is_finite() const final { return true; }
  [[nodiscard]] bool is_done() const final { return done_count_ == task_count_; }

 protected:
  explicit FiniteWorkload(std::uint64_t task_count) : task_count_(task_count) {}
  virtual void append_task(std::string& body, std::uint64_t task) = 0;

 private:
  std::uint64_t task_count_;
  std::uint64_t next_ = 0;
  std::uint64_t done_count_ = 0;
  std::deque<std::uint64_t> again_;
};

}  // namespace whitewater::bench
