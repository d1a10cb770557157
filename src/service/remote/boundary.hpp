// RemoteBoundary: the services as the gateways of one network thread see them. Calls cross in the batches of two
// mailboxes. Made and destroyed on the replica's thread, and called on the network thread.
#pragma once

#include <memory>

#include "net/mailbox.hpp"
#include "net/memory_share.hpp"
#include "net/task_group.hpp"
#include "net/watchdog.hpp"
#include "service/call/boundary.hpp"

namespace whitewater::service {

struct Sides;

class RemoteBoundary final : public Boundary {
 public:
  // All outlive it.
  struct Network {
    net::Executor executor;
    net::Watchdog& watchdog;
    net::Mailbox& to_replica;
    net::MemoryShare& bodies;  // counts the requests that their callers have given up
  };
  struct Replica {
    Boundary& services;
    net::TaskGroup& tasks;  // runs the methods
    net::Mailbox& to_network;
  };

  RemoteBoundary(const Network& network, const Replica& replica, net::MemoryShare& answers);
  // The network thread and the replica's tasks have ended. Releases the calls whose last message has not arrived.
  ~RemoteBoundary() override;
  RemoteBoundary(const RemoteBoundary&) = delete;
  RemoteBoundary& operator=(const RemoteBoundary&) = delete;

  [[nodiscard]] std::unique_ptr<PendingCall> open(const api::Method& method, api::Request& request,
                                                  CallContext& context) override;
  net::Awaitable<StreamEnd> stream(const api::Method* method, ClientStream* client, CallContext* context) override;
  net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context) override;
  void note_refusal(const api::Method& method, api::GrpcCode code) override;

 private:
  [[nodiscard]] bool is_backlogged() const;

  std::unique_ptr<Sides> sides_;
  net::MemoryShare& answers_;
};

}  // namespace whitewater::service
