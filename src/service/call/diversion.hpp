// Diversion moves the clients of a sick member (one that is slow, stalled or partitioned) to the other members. This
// class determines which calls are affected and which error they get, while DiversionFsm makes the decisions for each
// connection. Services owns this object, and it runs on the replica's thread.
#pragma once

#include <functional>
#include <list>
#include <optional>
#include <vector>

#include "api/request.hpp"
#include "base/symptom.hpp"
#include "service/call/call.hpp"
#include "service/call/diversion_fsm.hpp"

namespace whitewater::service {

class Diversion {
 public:
  using Visit = std::function<void(const Caller&)>;
  using IsChosen = std::function<bool(const Caller&)>;
  // Callbacks that give access to the open watch streams and lease keep-alive streams.
  struct Streams {
    std::function<void(const Visit&)> for_each_watch;
    std::function<void(const Visit&)> for_each_keep_alive;
    // A callback that prepares to close the watch streams whose caller matches the predicate. A stream gets a progress
    // notification if its client needs one to resume its watches.
    std::function<void(const IsChosen&)> prepare_watches;
    // A callback that closes the watch streams whose caller matches the predicate, with the given status. It returns
    // how many of those streams were opened with etcd's "require leader" option.
    std::function<std::size_t(const IsChosen&, const api::Status&)> end_watches;
    std::function<void(const IsChosen&, const api::Status&)> end_keep_alives;
  };

  // What the network threads must do to client connections, in order to move clients away from a slow or partitioned
  // member.
  struct Orders {
    // If this is set, every HTTP/2 connection except the listed ones gets a GOAWAY, even if it is idle. That happens
    // once each time this member's disk stalls or the member is partitioned. The listed connections have a RangeStream
    // call that is waiting for the partition to end. They get their GOAWAY later, when that call is refused.
    std::optional<std::vector<DiversionFsm::Origin>> reconnect_all_except;
    // While this is true, each HTTP/1.1 connection is closed after its next response.
    bool closes_after_answers = false;
    // When an unhealthy member disconnects a client that has other endpoints, it leaves that client's next connection
    // unanswered, so that the client uses other members. If this is true, all such waiting connections are served now,
    // because this member has recovered or another member has failed.
    bool ends_waits = false;
    std::vector<net::ConnectionOrder> connections;
  };

  // `leader_timeout` must equal WatchOptions::leader_timeout.
  Diversion(Streams streams, base::Duration leader_timeout)
      : streams_(std::move(streams)), leader_timeout_(leader_timeout) {}

  // Call this ten times a second with the member's current health problem, if any. It returns the actions that the
  // network threads must take on client connections. Before it tells a connection to reconnect, it closes those streams
  // of the connection that should move to another member.
  [[nodiscard]] Orders look(base::Instant now, base::Symptom symptom, std::size_t healthy_peers);
  [[nodiscard]] bool is_cut_off() const { return fsm_ && fsm_->severity() == DiversionFsm::Severity::cut_off; }
  [[nodiscard]] bool is_on() const { return fsm_.has_value(); }

  // These two functions return the error for a call or a stream that should go to another member, or nullopt if it
  // should be served here. Call them before any work for the request has started.
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const api::Request& request,
                                                      const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, const CallContext& context);
  // A partitioned member does not refuse a RangeStream call at once, because gRPC retries a refused stream only once
  // and the partition may be brief. holds() returns true if a new call must wait for that reason. hold() does the
  // waiting, and then returns an error unless the member has recovered.
  [[nodiscard]] bool holds(const api::Method& method, const CallContext& context) const;
  net::Awaitable<std::optional<api::Status>> hold(const CallContext* context);
  // Returns true if a new stream that requires a leader ("hasleader") may start although there is none. An unhealthy
  // member closes streams so that their clients reconnect to other members, but a client may reopen its stream here. An
  // open stream survives the loss of the leader for some seconds, so a reopened one must not fail at once either.
  [[nodiscard]] bool may_be_resumed(const api::Method& method, const CallContext& context) const;
  void on_resumed(const api::Method& method);

  // calls() returns the number of calls and streams that were refused. connections() returns the number of connections
  // that were told to reconnect.
  [[nodiscard]] std::uint64_t calls() const { return calls_; }
  [[nodiscard]] std::uint64_t connections() const { return connections_; }

 private:
  struct HeldList;

  void prepare(DiversionFsm::Plan plan, std::vector<net::ConnectionOrder>& orders);
  void end_streams(base::Instant now);
  void release_lists(const IsChosen& is_chosen, bool is_refused);

  Streams streams_;
  base::Duration leader_timeout_;
  std::optional<DiversionFsm> fsm_;
  bool have_all_reconnected_ = false;
  std::size_t healthy_peers_ = 0;
  // The connections to disconnect and the watch streams to close at the next call of look(). The previous call chose
  // them, and requested the progress notifications that their clients need to resume the watches at another member.
  DiversionFsm::Plan prepared_;
  std::list<HeldList*> lists_;
  std::size_t resumable_ = 0;
  base::Instant resumable_until_;
  base::Instant renewals_resumable_until_;
  std::uint64_t calls_ = 0;
  std::uint64_t connections_ = 0;
};

}  // namespace whitewater::service
