// ClosureFsm: whether a member with credentials still talks to peers in plain text (docs/decisions/0014). The store says
// whether the cluster is closed. A member whose store is empty or behind hears it earlier from peers that have proved
// themselves; only its own store opens it again. Pure; owned by the server's gate.
#pragma once

#include <cstdint>

#include "net/peer/handshake.hpp"
#include "runtime/member_notes.hpp"

namespace whitewater::cluster {

// The time for a rollback, after an operator has opened the cluster.
inline constexpr std::int64_t stays_open_seconds = 3600;

struct StoredClosure {
  bool is_closed = false;
  base::Index applied{};
  base::Index changed_at{};  // kv::Store::closure_index
};

class ClosureFsm {
 public:
  // `cluster`: the one that this member belonged to before it started; zero: none.
  ClosureFsm(base::ClusterId cluster, runtime::ClosureNote note);

  void on_store(base::ClusterId cluster, const StoredClosure& store, std::int64_t unix_s);
  void on_met(base::ClusterId cluster, const net::PeerInfo& peer);

  [[nodiscard]] bool is_closed() const { return note_.is_closed; }
  // A new process takes nobody's word in plain text for it that its cluster is open.
  [[nodiscard]] bool accepts_plain() const { return !is_closed() && is_known_open_; }
  [[nodiscard]] bool is_held_open(std::int64_t unix_s) const { return unix_s < note_.open_until_unix_s; }
  // What this member tells its peers.
  [[nodiscard]] net::Closure closure() const;
  // To be stored; it changes only when the cluster is closed or opened.
  [[nodiscard]] const runtime::ClosureNote& note() const { return note_; }

 private:
  runtime::ClosureNote note_;
  base::Index applied_;
  base::Index told_closed_at_;  // not in the note, or nearly every handshake would write to the disk
  bool is_known_open_;
};

}  // namespace whitewater::cluster
