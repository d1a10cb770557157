// RemoteBoundary gives the gateways of one network thread access to the services on the replica's thread. Requests and
// responses pass between the threads in batches, through one mailbox for each direction. The object is created and
// destroyed on the replica's thread, but called on the network thread.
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
  // The objects that belong to the network thread. They, and those in Replica, must outlive the RemoteBoundary.
  struct Network {
    net::Executor executor;
    net::Watchdog& watchdog;
    net::Mailbox& to_replica;
    // The memory budget for request bodies. Cancelled requests are charged to it until the replica's thread releases
    // them.
    net::MemoryShare& bodies;
  };
  struct Replica {
    Boundary& services;
    net::TaskGroup& tasks;  // The task group that runs the method handlers.
    net::Mailbox& to_network;
  };

  RemoteBoundary(const Network& network, const Replica& replica, net::MemoryShare& answers);
  // Frees the calls that the replica's thread still holds. A call is left over if the network thread stopped before
  // reporting its end. The network thread and the replica's tasks must have stopped before this runs.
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
