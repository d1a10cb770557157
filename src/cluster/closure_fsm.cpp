#include "cluster/closure_fsm.hpp"

#include <algorithm>

namespace whitewater::cluster {

ClosureFsm::ClosureFsm(base::ClusterId cluster, runtime::ClosureNote note)
    : note_(note.cluster == cluster ? note : runtime::ClosureNote()), is_known_open_(!cluster.is_zero()) {}

void ClosureFsm::on_store(base::ClusterId cluster, const StoredClosure& store, std::int64_t unix_s) {
  if (note_.cluster != cluster) {
    note_ = {};
    told_closed_at_ = {};
  }
  applied_ = store.applied;
  if (store.applied <= note_.as_of) return;
  if (store.is_closed) {
    if (!note_.is_closed || store.changed_at > note_.as_of) note_ = {cluster, true, store.applied, 0};
  } else if (store.applied <= told_closed_at_) {
    // A peer has reported that the cluster requires TLS between members, at a log index not older than this member's
    // store. Trust that report instead of the store, and keep requiring TLS.
    note_ = {cluster, true, told_closed_at_, 0};
  } else if (note_.is_closed || store.changed_at > note_.as_of) {
    note_ = {cluster, false, store.applied, unix_s + stays_open_seconds};
    is_known_open_ = true;
  }
}

void ClosureFsm::on_met(base::ClusterId cluster, const net::PeerInfo& peer) {
  if (!cluster.is_zero() && !peer.cluster.is_zero() && peer.cluster != cluster) return;
  // A plain-text peer connection shows that the cluster does not require TLS between members. An outsider cannot
  // trigger this, because incoming plain-text connections are refused until `is_known_open_` is set.
  if (!peer.is_encrypted) is_known_open_ = true;
  if (!peer.is_encrypted || peer.cluster.is_zero() || peer.closure.as_of.is_zero()) return;
  if (!peer.closure.is_closed) {
    is_known_open_ = true;
  } else if (peer.closure.as_of > std::max(note_.as_of, applied_)) {
    told_closed_at_ = std::max(told_closed_at_, peer.closure.as_of);
    if (!note_.is_closed) note_ = {peer.cluster, true, peer.closure.as_of, 0};
  }
}

net::Closure ClosureFsm::closure() const {
  if (!is_closed() && !is_known_open_) return {};
  return {is_closed(), std::max(note_.as_of, applied_)};
}

}  // namespace whitewater::cluster
