// The simulator's world for a standby: one seed, one clock, and a queue of what happens when. The source is a real store behind
// a link that delays, loses and delivers late. Its leases follow etcd's rules. The standby's members are in members.hpp.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/rng.hpp"
#include "kv/memory_backend.hpp"
#include "standby/actions.hpp"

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
  // Of a client of its own.
  void change();
  // Ends the leases that have run out, unless it is fenced.
  void end_leases();
  // False for one that has run out.
  bool renew(kv::LeaseId lease);
  // Its new leader gives every lease its whole time and an election time-out.
  void elect();
  [[nodiscard]] standby::LeaseTime time_of(kv::LeaseId lease) const;
  [[nodiscard]] bool is_fenced() const { return !store_.standby().fences.empty(); }
  [[nodiscard]] bool is_reached_by(std::size_t member) const {
    return !is_stopped && !is_cut_off && member != bad_link;
  }
  // Runs `serve` at the source, and then `done` at the standby: with a failure if either way takes too long.
  void call(std::size_t member, std::function<standby::ActionResult()> serve,
            std::function<void(standby::ActionResult)> done);
  [[nodiscard]] standby::SourceView view(const standby::action::Look& look) const;
  [[nodiscard]] std::vector<kv::Change> changes_at(kv::Revision revision) const;
  [[nodiscard]] std::string snapshot();
  [[nodiscard]] const kv::Store& store() const { return store_; }
  // As text, for each revision that it has had.
  [[nodiscard]] const std::string& keys_at(kv::Revision revision) const { return keys_.at(revision); }

  bool is_cut_off = false;
  bool is_stopped = false;
  std::optional<std::size_t> bad_link;  // of this member alone
  bool is_calm = false;
  std::uint64_t term = 1;

 private:
  [[nodiscard]] std::string some_key() { return "k" + std::to_string(clock_.rng.in_range(0, 15)); }
  [[nodiscard]] kv::Command draw_command();
  [[nodiscard]] base::Duration travel_time();

  Clock& clock_;
  kv::Store store_{std::make_unique<kv::MemoryBackend>()};
  std::map<kv::Revision, std::string> keys_{{1, ""}};
  kv::LeaseId last_lease_ = 0;
  std::map<kv::LeaseId, base::Instant> ends_;
};

}  // namespace whitewater::sim::standby_world
