#include "status/busy_clients.hpp"

#include <algorithm>
#include <functional>
#include <set>

namespace whitewater::status {

void ClientCounts::operator+=(const ClientCounts& more) {
  calls.reads += more.calls.reads;
  calls.writes += more.calls.writes;
  calls.others += more.calls.others;
  refusals += more.refusals;
  received_bytes += more.received_bytes;
  sent_bytes += more.sent_bytes;
  connections += more.connections;
  watches += more.watches;
}

std::vector<ClientLoad> busiest_of(const std::map<ClientName, ClientCounts>& clients, std::size_t count) {
  using Client = std::pair<const ClientName, ClientCounts>;
  std::vector<const Client*> ranked;
  ranked.reserve(clients.size());
  for (const Client& client : clients) ranked.push_back(&client);
  std::vector<ClientLoad> busiest;
  std::set<const Client*> taken;
  const auto take_by = [&](auto measure) {
    const auto of = [measure](const Client* client) -> std::uint64_t { return std::invoke(measure, client->second); };
    std::ranges::sort(
        ranked, [&](const Client* a, const Client* b) { return of(a) != of(b) ? of(a) > of(b) : a->first < b->first; });
    for (std::size_t i = 0; i < std::min(count, ranked.size()) && of(ranked[i]) > 0; ++i) {
      if (taken.insert(ranked[i]).second) busiest.push_back({ranked[i]->first, ranked[i]->second});
    }
  };
  take_by(&ClientCounts::all_calls);
  take_by(&ClientCounts::all_bytes);
  take_by(&ClientCounts::watches);
  return busiest;
}

void BusyClients::add(const ClientName& who, const ClientCounts& counts) {
  open_[who] += counts;
  if (open_.size() < counted_max) return;
  std::vector<ClientLoad> kept = busiest_of(open_, kept_max);
  open_.clear();
  for (ClientLoad& client : kept) open_.emplace(std::move(client.who), client.counts);
}

void BusyClients::end_sample(base::Duration length) {
  samples_.push_back({length, busiest_of(open_, kept_max)});
  open_.clear();
  if (samples_.size() > recent_samples) samples_.pop_front();
}

std::vector<ClientLoad> BusyClients::busiest(std::size_t count) const {
  std::map<ClientName, ClientCounts> sums;
  base::Duration length{0};
  for (const Counted& sample : samples_) {
    length += sample.length;
    for (auto& [who, sum] : sums) sum.connections = sum.watches = 0;
    for (const ClientLoad& client : sample.clients) sums[client.who] += client.counts;
  }
  for (auto& [who, sum] : sums) {
    for (std::uint64_t* rate : {&sum.calls.reads, &sum.calls.writes, &sum.calls.others, &sum.refusals,
                                &sum.received_bytes, &sum.sent_bytes}) {
      *rate = per_minute(*rate, length);
    }
  }
  return busiest_of(sums, count);
}

}  // namespace whitewater::status
