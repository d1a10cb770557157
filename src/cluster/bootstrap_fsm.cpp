#include "cluster/bootstrap_fsm.hpp"

#include <algorithm>
#include <utility>

namespace whitewater::cluster {

using founding::MemberState;

BootstrapFsm::BootstrapFsm(founding::BootstrapOptions options, founding::BootstrapMeta meta, base::Instant now)
    : book_(options.name, options.advertise), founding_(std::move(options), std::move(meta), now, book_, outbox_) {
  maybe_call_roll(now);
}

void BootstrapFsm::maybe_call_roll(base::Instant now) {
  if (roll_call_ || founding_.meta().state != MemberState::member) return;
  const founding::BootstrapOptions& options = founding_.options();
  roll_call_.emplace(
      RollCallOptions{founding_.has_founded(), founding_.meta().founded_at, options.poll_min, options.exchange_timeout,
                      options.orphan_after, founding_.meta().is_rebuilt, founding_.meta().is_restored},
      founding_.own_info(), founding_.first_members(), founding_.status(), now, book_, outbox_);
}

void BootstrapFsm::on_tick(base::Instant now) {
  if (roll_call_) roll_call_->on_tick(now);
  founding_.on_tick(now);
}

void BootstrapFsm::on_peers(base::Instant now, const discovery::PeerSet& peers) {
  if (book_.take(peers)) {
    founding_.on_new_peer(now);
    if (roll_call_) roll_call_->on_new_peer();
  }
  on_tick(now);
}

// Emits a PeerSeen action for a peer that has sent or answered a HELLO. The owner uses these actions to add new members
// and to learn addresses.
void BootstrapFsm::note_seen(const founding::PeerInfo& info) {
  if (info.node_id == founding_.options().node_id || info.node_id.is_zero()) return;
  if (roll_call_ && roll_call_->keeps_out(info)) return;
  outbox_.actions.emplace_back(founding::PeerSeen{info});
}

void BootstrapFsm::on_reply(base::Instant now, std::uint64_t exchange_id, const founding::BootstrapReply& reply) {
  if (const auto* hello = std::get_if<founding::HelloReply>(&reply)) note_seen(hello->info);
  if (roll_call_ && roll_call_->on_reply(now, exchange_id, reply)) return;
  founding_.on_reply(now, exchange_id, reply);
}

void BootstrapFsm::on_exchange_failed(base::Instant now, std::uint64_t exchange_id, std::string reason) {
  if (roll_call_ && roll_call_->on_exchange_failed(exchange_id)) return;
  founding_.on_exchange_failed(now, exchange_id, std::move(reason));
}

void BootstrapFsm::on_reached_itself(base::Instant now, std::uint64_t exchange_id) {
  if (roll_call_ && roll_call_->on_reached_itself(exchange_id)) return;
  founding_.on_reached_itself(now, exchange_id);
}

void BootstrapFsm::on_request(base::Instant now, std::uint64_t request_id, const founding::BootstrapRequest& request) {
  const auto* hello = std::get_if<founding::Hello>(&request);
  if (hello == nullptr) return founding_.on_request(now, request_id, request);
  const founding::PeerInfo info = roll_call_ ? roll_call_->own_info() : founding_.own_info();
  outbox_.actions.emplace_back(founding::SendReply{request_id, founding::HelloReply{info}});
  on_hello(now, hello->sender);
  on_tick(now);
}

void BootstrapFsm::on_hello(base::Instant now, const founding::PeerInfo& sender) {
  if (sender.node_id == founding_.options().node_id || sender.node_id.is_zero()) return;
  note_seen(sender);
  const bool is_founding = !roll_call_ && founding_.is_bootstrapping();
  const auto address = base::parse_host_port(sender.advertise);
  if (address && base::is_host_valid(sender.name) && founding::origin_in(sender.token, founding_.options().token)) {
    book_.add_contact(now, *address, sender.name);
    if (is_founding) founding_.hasten(now, *address);
  }
  if (roll_call_) roll_call_->on_hello(now, sender);
  if (is_founding) founding_.on_hello(now, sender);
}

void BootstrapFsm::on_persisted(base::Instant now, std::uint64_t persist_id) {
  founding_.on_persisted(now, persist_id);
  maybe_call_roll(now);
  if (roll_call_) roll_call_->on_tick(now);
}

void BootstrapFsm::on_cluster_view(founding::ClusterView view) {
  if (roll_call_) roll_call_->on_cluster_view(std::move(view));
}

void BootstrapFsm::on_member_heard(base::Instant now, base::ClusterId cluster_id, const std::string& name,
                                   const std::string& advertise) {
  if (cluster_id.is_zero()) return;
  if (roll_call_) {
    roll_call_->on_member_heard(cluster_id);
  } else if (founding_.is_bootstrapping()) {
    founding_.on_member_heard(now, cluster_id, name, advertise);
  }
  on_tick(now);
}

std::vector<founding::BootstrapAction> BootstrapFsm::take_actions() { return std::exchange(outbox_.actions, {}); }

std::optional<base::Instant> BootstrapFsm::next_tick() const {
  const std::optional<base::Instant> founding = founding_.next_tick();
  if (!roll_call_) return founding;
  const base::Instant calling = roll_call_->next_tick();
  return founding ? std::min(*founding, calling) : calling;
}

std::vector<core::Member> BootstrapFsm::known_members() const {
  return roll_call_ ? roll_call_->known_members() : std::vector<core::Member>();
}

const founding::BootstrapStatus& BootstrapFsm::status() const {
  return roll_call_ ? roll_call_->status() : founding_.status();
}

}  // namespace whitewater::cluster
