#include "status/busy_clients.hpp"

#include <algorithm>

namespace whitewater::status {
namespace {

constexpr auto samples_per_minute = static_cast<std::uint64_t>(base::seconds(60) / sample_interval);

std::uint64_t sum_of(const CallCounts& calls) { return calls.reads + calls.writes + calls.others; }

}  // namespace

void BusyClients::on_call(const std::string& address, CallKind kind) {
  auto found = clients_.find(address);
  if (found == clients_.end()) {
    if (clients_.size() == counted_max) return;
    found = clients_.try_emplace(address).first;
  }
  ++(found->second.since_sample.*kind);
}

void BusyClients::take_sample() {
  for (auto& [address, client] : clients_) {
    for (const CallKind kind : {&CallCounts::reads, &CallCounts::writes, &CallCounts::others}) {
      client.per_minute.*kind = (2 * client.per_minute.*kind + samples_per_minute * client.since_sample.*kind) / 3;
    }
  }
  std::vector<ClientRate> kept = busiest(kept_max);
  clients_.clear();
  for (ClientRate& client : kept) clients_[std::move(client.address)].per_minute = client.per_minute;
}

std::vector<ClientRate> BusyClients::busiest(std::size_t count) const {
  std::vector<ClientRate> rates;
  for (const auto& [address, client] : clients_) {
    if (sum_of(client.per_minute) != 0) rates.push_back({address, client.per_minute});
  }
  const auto is_busier = [](const ClientRate& a, const ClientRate& b) {
    const std::uint64_t calls = sum_of(a.per_minute);
    return calls != sum_of(b.per_minute) ? calls > sum_of(b.per_minute) : a.address < b.address;
  };
  const auto end = rates.begin() + static_cast<std::ptrdiff_t>(std::min(count, rates.size()));
  std::ranges::partial_sort(rates, end, is_busier);
  rates.erase(end, rates.end());
  return rates;
}

}  // namespace whitewater::status
