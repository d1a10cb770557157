// The clients of a standby in its simulator. Writers and readers have moved. Each holder of a lock has either moved, or was
// forgotten at the source.
#pragma once

#include <list>

#include "sim/standby/leader.hpp"

namespace whitewater::sim::standby_world {

class Clients {
 public:
  Clients(Clock& clock, Source& source, Members& members) : clock_(clock), source_(source), members_(members) {}

  void write(std::size_t member);
  void read(std::size_t member);
  // Takes a lock at the source, and holds it for a while.
  void add_holder(bool is_forgotten);
  void stop_holders();
  void on_applied();
  void on_restart(std::size_t member);

  // Never two holders: the promoted cluster would give a lock whose lease it has ended to another client.
  void check_holders() const;
  [[nodiscard]] bool is_any_lock_left() const;
  [[nodiscard]] bool has_forgotten_holder() const;
  [[nodiscard]] const Leader::Forwarded& forwarded() const { return forwarded_; }

 private:
  struct Waiting {
    std::size_t member;
    kv::Revision revision;
    std::function<void()> on_applied;
  };
  struct Holder {
    kv::LeaseId lease;
    base::Duration ttl;
    bool is_forgotten;
    base::Instant believes_until;  // a TTL after it has sent its last renewal that succeeded
    base::Instant stops_at;
  };
  void await(Waiting waiting);
  void ask_source(std::size_t member, const std::function<kv::Revision()>& serve,
                  const std::function<void(kv::Revision)>& answered);
  void renew(Holder& holder);
  void renew_at(std::size_t member, Holder& holder, const std::function<void()>& renewed);

  Clock& clock_;
  Source& source_;
  Members& members_;
  Leader::Forwarded forwarded_;
  std::vector<Waiting> waiting_;
  std::uint64_t write_count_ = 0;
  std::vector<std::string> acknowledged_;
  std::list<Holder> holders_;
};

}  // namespace whitewater::sim::standby_world
