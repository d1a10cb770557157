// Watchers: clients that watch the members while these fail. Each has a stream of some watches on one member, goes to
// another when that one is gone, and begins there behind what it has seen, as etcd's clients do. In the end the
// committed log tells what each watch must have seen: every change once, in order, and nothing else.
//
// They draw from a source of their own and send no message to the members, so that a run goes the same way without
// them. Owned by the cluster.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "sim/member.hpp"
#include "watch/client_watches.hpp"

namespace whitewater::sim {

class Watchers {
 public:
  Watchers(SimWorld& world, std::vector<std::unique_ptr<SimMember>>& members, base::Rng rng, std::size_t count);
  ~Watchers();
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  void start();
  // From now on they connect to these members alone. On a removed member a watcher would never see the last revision.
  void keep_to(std::vector<std::size_t> members) { kept_to_ = std::move(members); }
  // The member's process ends, and its connections with it.
  void on_process_gone(std::size_t member);
  // Every watch is known to be complete up to this revision.
  [[nodiscard]] bool have_seen(kv::Revision revision) const;
  // Throws Failure(correctness).
  void check(const std::vector<core::Entry>& committed) const;
  [[nodiscard]] std::uint64_t events() const { return events_; }

 private:
  struct Watch;
  struct Watcher;

  void tick(Watcher& watcher);
  void follow(Watcher& watcher);
  void connect(Watcher& watcher);
  void take(Watcher& watcher, const watch::Outgoing& outgoing);
  void take_events(Watcher& watcher, Watch& watch, const watch::Outgoing& outgoing);

  SimWorld& world_;
  std::vector<std::unique_ptr<SimMember>>& members_;
  base::Rng rng_;
  std::vector<std::size_t> kept_to_;  // empty: all members
  std::vector<std::unique_ptr<Watcher>> watchers_;
  std::uint64_t events_ = 0;
};

}  // namespace whitewater::sim
