// The simulator's world for a standby: one seed, one clock, and a queue of what happens when. The source is a real store behind
// a link that delays, loses and delivers late. The standby's members have real stores. Their Raft log is a list here, which
// takes what the present leader proposes; the simulator of a cluster (test/sim/cluster.hpp) runs the real one.
#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.hpp"
#include "kv/memory_backend.hpp"
#include "standby/errands.hpp"

namespace whitewater::sim::standby_world {

using base::milliseconds;
using base::seconds;

inline constexpr base::ClusterId standby_cluster{0x5700000000000000};
inline constexpr std::uint64_t source_cluster = 0xe7cd;

// Throws std::runtime_error.
void require(bool holds, const std::string& what);

class Clock {
 public:
  explicit Clock(std::uint64_t seed) : rng(seed) {}

  void after(base::Duration time, std::function<void()> event) { events_.emplace(now + time, std::move(event)); }
  // Until `is_over`; false if that takes longer than `limit`.
  bool run(base::Duration limit, const std::function<bool()>& is_over);
  [[nodiscard]] base::Duration upto(base::Duration longest) {
    return base::Duration(static_cast<std::int64_t>(rng.in_range(1, static_cast<std::uint64_t>(longest.count()))));
  }

  base::Rng rng;
  base::Instant now{seconds(1)};

 private:
  std::multimap<base::Instant, std::function<void()>> events_;
};

class Source {
 public:
  explicit Source(Clock& clock);

  kv::CommandResponse apply(const std::string& command);
  // Of a client of its own, or the end of a lease.
  void change();
  // Runs `serve` at the source, and then `done` at the standby: with a failure if either way takes too long.
  void call(std::function<standby::ErrandResult()> serve, std::function<void(standby::ErrandResult)> done);
  [[nodiscard]] standby::SourceView view(const standby::errand::Look& look) const;
  [[nodiscard]] std::vector<kv::Change> changes_at(kv::Revision revision) const;
  [[nodiscard]] std::string snapshot();
  [[nodiscard]] const kv::Store& store() const { return store_; }
  // As text, for each revision that it has had.
  [[nodiscard]] const std::string& keys_at(kv::Revision revision) const { return keys_.at(revision); }

  bool is_cut_off = false;
  bool is_calm = false;

 private:
  [[nodiscard]] std::string some_key() { return "k" + std::to_string(clock_.rng.in_range(0, 15)); }
  [[nodiscard]] kv::Command draw_command();
  [[nodiscard]] base::Duration travel_time();

  Clock& clock_;
  kv::Store store_{std::make_unique<kv::MemoryBackend>()};
  std::map<kv::Revision, std::string> keys_{{1, ""}};
  kv::LeaseId last_lease_ = 0;
};

// The standby's members and their log.
class Members {
 public:
  static constexpr std::size_t count = 3;
  using Applied = std::function<void(const kv::CommandResponse&)>;

  Members(Clock& clock, const Source& source);

  // `applied` is called when `member` has applied it, unless that member restarts before.
  void append(std::string command, std::size_t member, Applied applied);
  // Calls back when the member has all that is in the log now, unless it restarts before.
  void barrier(std::size_t member, std::function<void()> passed);
  // It loses what it has not flushed.
  void restart(std::size_t member);
  void hold_back(std::size_t member, base::Duration time) { members_.at(member).held_until = clock_.now + time; }

  [[nodiscard]] kv::Store& store(std::size_t member) { return *members_.at(member).store; }
  [[nodiscard]] std::uint64_t restarts(std::size_t member) const { return members_.at(member).restarts; }
  // With every entry applied.
  [[nodiscard]] const kv::Store& newest() const { return newest_; }
  void check_all_equal();

  std::function<void(std::size_t member)> on_applied;

 private:
  struct Member {
    std::shared_ptr<kv::MemoryDisk> disk = std::make_shared<kv::MemoryDisk>();
    std::unique_ptr<kv::Store> store;
    std::multimap<std::uint64_t, Applied> waiting;  // by index
    base::Instant held_until;
    std::uint64_t restarts = 0;
    bool is_applying = false;
  };
  void apply_soon(std::size_t member);
  void apply_next(std::size_t member);
  void check_newest(kv::StandbyPhase before);

  Clock& clock_;
  const Source& source_;
  std::vector<std::string> log_;
  kv::Store newest_{std::make_unique<kv::MemoryBackend>()};
  std::array<Member, count> members_;
};

}  // namespace whitewater::sim::standby_world
