#include "sim/gate.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/failure.hpp"

namespace whitewater::sim {

void SimGate::start(bool holds_entries) {
  disk.knows_cluster |= holds_entries;
  told_again_at_ = {};
  fsm_.emplace(known_cluster(), disk.note);
}

void SimGate::follow(const kv::Store& store, base::Duration now) {
  disk.knows_cluster |= !store.applied_index().is_zero();
  fsm_->on_store(known_cluster(), {store.are_peers_closed(), store.applied_index(), store.closure_index()},
                 now / base::seconds(1));
  disk.note = fsm_->note();
  if (store.are_peers_closed()) disk.seen_closed_at = std::max(disk.seen_closed_at, store.applied_index());
}

void SimGate::on_met(net::Closure closure) {
  net::PeerInfo peer;
  peer.cluster = cluster_;
  peer.closure = closure;
  peer.is_encrypted = true;
  core::Index& seen = fsm_->is_closed() ? told_again_at_ : disk.seen_closed_at;
  fsm_->on_met(known_cluster(), peer);
  disk.note = fsm_->note();
  disk.knows_cluster |= !closure.as_of.is_zero();
  if (closure.is_closed) seen = std::max(seen, closure.as_of);
}

void SimGate::check(std::size_t position, core::Index closed_since) const {
  if (!accepts_plain()) return;
  require(disk.knows_cluster,
          [&] { return fmt::format("member {} accepts plain text before it has met a member (S69)", position + 1); });
  const core::Index seen = std::max(disk.seen_closed_at, told_again_at_);
  require(closed_since.is_zero() || seen < closed_since, [&] {
    return fmt::format("member {} accepts plain text. It has seen the cluster closed at {}, which it is since {} (S69)",
                       position + 1, seen.value, closed_since.value);
  });
}

}  // namespace whitewater::sim
