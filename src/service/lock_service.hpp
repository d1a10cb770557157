// LockService: etcd's service Lock. Owned by Services; reactor thread.
#pragma once

#include "api/proto/lock.pb.h"
#include "service/turns.hpp"

namespace whitewater::service {

class LockService {
 public:
  LockService(Turns& turns, KvService& kv) : turns_(turns), kv_(kv) {}

  // Returns when the caller holds the lock. A caller that goes while it waits gives its place up.
  net::Awaitable<Answer<v3lockpb::LockResponse>> lock(v3lockpb::LockRequest request, CallContext* context);
  net::Awaitable<Answer<v3lockpb::UnlockResponse>> unlock(v3lockpb::UnlockRequest request, CallContext* context);

 private:
  Turns& turns_;
  KvService& kv_;
};

}  // namespace whitewater::service
