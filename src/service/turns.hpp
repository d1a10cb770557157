// Turns: who has the turn among those that wait under one name: the holder of a lock, or the leader of an election. Each
// has a key "NAME/LEASE" that its lease keeps. The oldest key has the turn, and the next one gets it when that key is
// gone. etcd's client libraries wait by the same keys. Owned by Services; reactor thread.
#pragma once

#include <optional>
#include <set>
#include <string>

#include "base/result.hpp"
#include "service/kv/kv_service.hpp"
#include "service/lease_service.hpp"
#include "service/local_watch.hpp"

namespace whitewater::service {

struct Turn {
  std::string key;
  kv::Revision revision = 0;  // at which the key was created
  kv::LeaseId lease = 0;
};

class Turns {
 public:
  // The key of a client that goes while it waits is deleted by one of `tasks`, which end before the services do.
  Turns(net::TaskGroup& tasks, KvService& kv, LeaseService& leases, WatchService& watches)
      : tasks_(tasks), kv_(kv), leases_(leases), watches_(watches) {}

  // Takes a place under `name`, and returns when it has the turn. A lease that has a place already keeps it, and its key
  // gets this value if there is one. Lease 0: one is granted that nobody renews.
  net::Awaitable<Answer<Turn>> wait(std::string name, kv::LeaseId lease, std::optional<std::string> value,
                                    CallContext* context);
  // Gives the key of a turn this value. False: the key is gone.
  net::Awaitable<Answer<bool>> set_value(Turn turn, std::string value, CallContext* context);
  // Deletes the key, unless it is another one of the same name by now.
  net::Awaitable<Answer<bool>> give_back(Turn turn, CallContext* context);
  // The server stops: whoever waits is refused, and may wait at another member.
  void end_waits();

  // The keys under `name`.
  [[nodiscard]] static kv::RangeRequest all(const std::string& name);

 private:
  class Leaver;

  net::Awaitable<Answer<Turn>> enter(const std::string* name, kv::LeaseId lease, std::optional<std::string> value,
                                     bool* is_new, CallContext* context);
  net::Awaitable<Answer<kv::RangeResponse>> read_older(const std::string* name, kv::Revision revision,
                                                       CallContext* context);
  // Carried out only while the turn's key is there.
  net::Awaitable<Answer<bool>> write(Turn turn, kv::RequestOp operation, CallContext* context);
  net::Awaitable<StreamEnd> wait_deleted(std::string key, kv::Revision seen_at, CallContext* context);
  net::Awaitable<void> delete_key(std::string key, Caller caller);

  net::TaskGroup& tasks_;
  KvService& kv_;
  LeaseService& leases_;
  WatchService& watches_;
  std::set<LocalWatch*> waits_;
  bool is_ending_ = false;
};

}  // namespace whitewater::service
