// Diversion: sends the clients of a sick member to the others. It knows which calls that concerns, and in which words they are
// refused. The DiversionFsm decides. Owned by Services; the replica's thread.
#pragma once

#include <functional>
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

  // `leader_timeout` is that of WatchOptions.
  Diversion(Streams streams, base::Duration leader_timeout)
      : streams_(std::move(streams)), leader_timeout_(leader_timeout) {}

  // Ten times a second. Returns the connections that are to be told to connect anew; their streams have been ended.
  [[nodiscard]] std::vector<net::Dismissal> look(base::Instant now, base::Symptom symptom);
  [[nodiscard]] bool is_on() const { return fsm_.has_value(); }

  // Before anything of a call has begun.
  [[nodiscard]] std::optional<api::Status> refusal_of(const api::Method& method, const api::Request& request,
                                                      const CallContext& context);
  [[nodiscard]] std::optional<api::Status> refusal_of_stream(const api::Method& method, const CallContext& context);
  // A stream that requires a leader does without one for a while. One that this member has ended must get that time too.
  [[nodiscard]] bool may_be_resumed(const api::Method& method, const CallContext& context) const;
  void on_resumed(const api::Method& method);

  // Refused calls and streams, and ended connections.
  [[nodiscard]] std::uint64_t calls() const { return calls_; }
  [[nodiscard]] std::uint64_t connections() const { return connections_; }

 private:
  void end_streams(base::Instant now, const std::vector<net::Dismissal>& dismissals);

  Streams streams_;
  base::Duration leader_timeout_;
  std::optional<DiversionFsm> fsm_;
  bool is_serving_ = true;
  base::Instant began_;
  std::vector<net::Dismissal> prepared_;  // by the last look
  std::size_t resumable_ = 0;
  base::Instant resumable_until_;
  std::uint64_t calls_ = 0;
  std::uint64_t connections_ = 0;
};

}  // namespace whitewater::service
