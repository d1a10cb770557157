// Diversion: sends the clients of a sick member to the others. It knows which calls that concerns, and in which words they are
// refused. The DiversionFsm decides. Owned by Services; the replica's thread.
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
  // The open streams of watches and of keep-alives.
  struct Streams {
    std::function<void(const Visit&)> for_each_watch;
    std::function<void(const Visit&)> for_each_keep_alive;
    std::function<void(const IsChosen&)> prepare_watches;                         // for their end
    std::function<std::size_t(const IsChosen&, const api::Status&)> end_watches;  // how many of them required a leader
    std::function<void(const IsChosen&, const api::Status&)> end_keep_alives;
  };

  // What the connections' threads have to do after a look.
  struct Orders {
    // Set once in a sickness: all HTTP/2 connections get a GOAWAY, including the idle ones that the DiversionFsm has never seen. The
    // connections named here are left out, because a list waits on them.
    std::optional<std::vector<DiversionFsm::Origin>> reconnect_all_except;
    bool closes_after_answers = false;  // while this is set, each HTTP/1.1 answer closes its connection
    bool ends_waits = false;            // the connections that are kept waiting are to be served
    std::vector<net::ConnectionOrder> connections;
  };

  // `leader_timeout` is that of WatchOptions.
  Diversion(Streams streams, base::Duration leader_timeout)
      : streams_(std::move(streams)), leader_timeout_(leader_timeout) {}

  // Call this ten times a second. It returns what the network threads must do with the connections. Before it returns an order to
  // reconnect, it ends those streams of that connection which should move to another member.
  [[nodiscard]] Orders look(base::Instant now, base::Symptom symptom, std::size_t healthy_peers);
  [[nodiscard]] bool is_cut_off() const { return fsm_ && fsm_->severity() == DiversionFsm::Severity::cut_off; }
  [[nodiscard]] bool is_on() const { return fsm_.has_value(); }

  // These return the refusal of a call or a stream, if it gets one. Ask before any of its work has begun.
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const api::Request& request,
                                                      const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, const CallContext& context);
  // A streamed list at a member that is cut off waits before it begins. Returns a refusal unless the member has recovered meanwhile.
  [[nodiscard]] bool holds(const api::Method& method, const CallContext& context) const;
  net::Awaitable<std::optional<api::Status>> hold(const CallContext* context);
  // A stream that requires a leader does without one for a while. One that this member has ended must get that time too.
  [[nodiscard]] bool may_be_resumed(const api::Method& method, const CallContext& context) const;
  void on_resumed(const api::Method& method);

  // The counters of refused calls and streams, and of connections that were told to reconnect.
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
  DiversionFsm::Plan prepared_;  // the last look()'s plan without its pings; the next look() carries it out
  std::list<HeldList*> lists_;
  std::size_t resumable_ = 0;
  base::Instant resumable_until_;
  base::Instant renewals_resumable_until_;
  std::uint64_t calls_ = 0;
  std::uint64_t connections_ = 0;
};

}  // namespace whitewater::service
