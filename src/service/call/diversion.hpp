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

  // The actions on client connections that move clients away from a slow or partitioned member. The network threads
  // carry them out.
  struct Orders {
    // If this is set, every HTTP/2 connection except the listed ones gets a GOAWAY, even if it is idle. That happens
    // once each time this member's disk stalls or the member is partitioned. The listed connections have a RangeStream
    // call that is waiting for the partition to end. They get their GOAWAY later, when that call is refused.
    std::optional<std::vector<DiversionFsm::Origin>> reconnect_all_except;
    // While this is true, each HTTP/1.1 connection is closed after its next response.
    bool closes_after_answers = false;
    // An unhealthy member keeps clients away by not answering their new connections. This flag tells the server to
    // answer those connections now. The flag is set when this member recovers. It is also set when a peer fails,
    // because the clients may then have no other member to use.
    bool ends_waits = false;
    std::vector<net::ConnectionOrder> connections;
  };

  // `leader_timeout` must equal WatchOptions::leader_timeout.
  Diversion(Streams streams, base::Duration leader_timeout)
      : streams_(std::move(streams)), leader_timeout_(leader_timeout) {}

  // Returns the actions that the network threads must take on client connections. Call this ten times a second with the
  // member's current health problem, if any. The function itself closes the watch and keep-alive streams that should
  // move to another member.
  [[nodiscard]] Orders look(base::Instant now, base::Symptom symptom, std::size_t healthy_peers);
  [[nodiscard]] bool is_cut_off() const { return fsm_ && fsm_->severity() == DiversionFsm::Severity::cut_off; }
  [[nodiscard]] bool is_on() const { return fsm_.has_value(); }

  // These two functions return the error for a call or a stream that should go to another member, or nullopt if it
  // should be served here. Call them before any work for the request has started.
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const api::Request& request,
                                                      const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, const CallContext& context);
  // A partitioned member delays a RangeStream call before refusing it, in case the partition is brief. An early refusal
  // would waste the single retry that gRPC allows for a stream. holds() returns true if a new call must be delayed.
  // hold() does the waiting, and then returns an error unless the member has recovered.
  [[nodiscard]] bool holds(const api::Method& method, const CallContext& context) const;
  net::Awaitable<std::optional<api::Status>> hold(const CallContext* context);
  // Returns true if a new stream should be accepted despite its "hasleader" requirement, although this member has no
  // leader. This applies to streams that this unhealthy member has just closed to move their clients, and that the
  // clients reopen here. The original stream would have survived some seconds without a leader, so its replacement gets
  // a grace period too.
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
