// ClosureFsm decides whether a member that has TLS credentials still talks to peers in plain text
// (docs/decisions/0014). The replicated store records whether the cluster is "closed", which means that it requires TLS
// between members. A member whose store is empty or lags behind also requires TLS as soon as an authenticated peer
// reports that the cluster is closed. It allows plain text again only when its own store says so. The class does no
// I/O, and server::MemberGate owns it.
#pragma once

#include <cstdint>

#include "net/peer/handshake.hpp"
#include "runtime/member_notes.hpp"

namespace whitewater::cluster {

// After an operator has reopened the cluster to plain-text peers, it stays open for this long, which leaves time for a
// rollback.
inline constexpr std::int64_t stays_open_seconds = 3600;

struct StoredClosure {
  bool is_closed = false;
  base::Index applied{};
  // The log index of the last command that forbade or allowed plain-text connections between members
  // (kv::Store::closure_index).
  base::Index changed_at{};
};

class ClosureFsm {
 public:
  // `cluster` is the cluster that this member belonged to before this process started, or zero if there was none.
  ClosureFsm(base::ClusterId cluster, runtime::ClosureNote note);

  void on_store(base::ClusterId cluster, const StoredClosure& store, std::int64_t unix_s);
  void on_met(base::ClusterId cluster, const net::PeerInfo& peer);

  [[nodiscard]] bool is_closed() const { return note_.is_closed; }
  // Returns true if this member accepts plain-text connections from peers. A new member refuses them until it has
  // learned that its cluster allows them. It learns that only over TLS or over a connection that it opened itself.
  [[nodiscard]] bool accepts_plain() const { return !is_closed() && is_known_open_; }
  [[nodiscard]] bool is_held_open(std::int64_t unix_s) const { return unix_s < note_.open_until_unix_s; }
  // Returns whether the cluster requires TLS between members, and the log index at which this member knew that to be
  // so. This member sends both values to its peers in the handshake.
  [[nodiscard]] net::Closure closure() const;
  // Returns the state that the caller must store on disk, which records whether the cluster requires TLS between
  // members. It changes only when that requirement is turned on or off.
  [[nodiscard]] const runtime::ClosureNote& note() const { return note_; }

 private:
  runtime::ClosureNote note_;
  base::Index applied_;
  // The highest log index at which, according to a peer's handshake, the cluster required TLS between members. It is
  // kept only in memory, because storing it would cost a disk write for nearly every handshake.
  base::Index told_closed_at_;
  bool is_known_open_;
};

}  // namespace whitewater::cluster
