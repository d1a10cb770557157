#include "sim/network.hpp"

namespace whitewater::sim {
namespace {

std::size_t payload_bytes(const core::Message& message) {
  std::size_t bytes = 0;
  if (const auto* append = std::get_if<core::AppendRequest>(&message.body)) {
    for (const core::Entry& entry : append->entries) bytes += entry.payload.size_bytes();
  } else if (const auto* forwarded = std::get_if<core::ForwardedProposals>(&message.body)) {
    for (const core::Proposal& proposal : forwarded->proposals) bytes += proposal.payload.size_bytes();
  }
  return bytes;
}

}  // namespace

Network::Network(const SimOptions& options, Scheduler& scheduler, base::Rng rng, Deliver deliver)
    : options_(options),
      scheduler_(scheduler),
      rng_(rng),
      deliver_(std::move(deliver)),
      links_(members_max * members_max) {}

base::Duration Network::draw_delay() {
  constexpr std::uint64_t tail_factor_max = 50;
  std::uint64_t us = rng_.in_range(options_.delay_us_min, options_.delay_us_max);
  if (!is_healed_ && rng_.chance(options_.delay_tail_percent, 100)) us *= rng_.in_range(2, tail_factor_max);
  return base::microseconds(us);
}

template <class Arrival>
void Network::schedule(std::size_t from, std::size_t to, Arrival on_arrival) {
  Link& l = link(from, to);
  base::Duration arrival = scheduler_.now() + draw_delay();
  if (!is_healed_ && scheduler_.now() < slow_.until && (from == slow_.member || to == slow_.member))
    arrival += slow_.delay;
  if (options_.is_reordering == 0) arrival = l.last_arrival = std::max(arrival, l.last_arrival + base::Duration(1));
  scheduler_.after(arrival - scheduler_.now(),
                   [this, from, to, on_arrival = std::move(on_arrival), connection = l.connection] {
                     if (link(from, to).connection == connection && !is_blocked(from, to)) on_arrival();
                   });
}

bool Network::draw_drop(std::size_t from, std::size_t to, std::size_t bytes) {
  const bool is_narrow = scheduler_.now() < narrow_.until && (from == narrow_.member || to == narrow_.member);
  if (is_narrow && bytes > narrow_.bytes_max) return true;
  return is_blocked(from, to) || (!is_healed_ && rng_.chance(options_.loss_per_mille, 1000));
}

void Network::call(std::size_t from, std::size_t to, std::function<void()> on_arrival, std::size_t bytes) {
  if (!draw_drop(from, to, bytes)) schedule(from, to, std::move(on_arrival));
}

void Network::send(std::size_t from, std::size_t to, const core::Message& message) {
  if (draw_drop(from, to, payload_bytes(message))) return;
  const auto deliver = [this, to, message] { deliver_(to, message); };
  schedule(from, to, deliver);
  const bool is_written_once = std::holds_alternative<core::ForwardedProposals>(message.body) ||
                               std::holds_alternative<core::ForwardedChange>(message.body) ||
                               std::holds_alternative<core::ForwardRejected>(message.body);
  if (!is_healed_ && !is_written_once && rng_.chance(options_.duplicate_per_mille, 1000)) schedule(from, to, deliver);
}

void Network::break_connection(std::size_t a, std::size_t b) {
  ++link(a, b).connection;
  ++link(b, a).connection;
}

void Network::on_member_down(std::size_t member) {
  if (options_.is_outliving_restarts != 0) return;
  for (std::size_t from = 0; from < members_max; ++from) ++link(from, member).connection;
}

void Network::heal() {
  is_healed_ = true;
  narrow_ = {};
  for (Link& l : links_) l.is_blocked = l.is_severed = false;
}

}  // namespace whitewater::sim
