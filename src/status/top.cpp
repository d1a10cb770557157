#include "status/top.hpp"

#include "base/utf8.hpp"
#include "status/quotas.hpp"

namespace whitewater::status {

std::vector<TopClient> merge_clients(const std::vector<std::pair<std::string, MemberUsage>>& members,
                                     std::size_t count) {
  std::map<ClientName, ClientCounts> sums;
  std::map<ClientName, std::vector<std::string>> called;
  for (const auto& [member, usage] : members) {
    for (const ClientLoad& client : usage.clients) {
      sums[client.who] += client.counts;
      called[client.who].push_back(member);
    }
  }
  std::vector<TopClient> clients;
  for (const ClientLoad& client : busiest_of(sums, count)) clients.push_back({client, called[client.who]});
  return clients;
}

Top::Keys top_keys(const std::string& prefix, const kv::PrefixRankings& rankings, base::Duration window,
                   std::vector<kv::QuotaUse> quotas) {
  const auto rate = [window](std::int64_t count) -> std::optional<std::int64_t> {
    if (window <= base::Duration(0)) return std::nullopt;
    return (count < 0 ? -1 : 1) *
           static_cast<std::int64_t>(per_minute(static_cast<std::uint64_t>(std::abs(count)), window));
  };
  const auto row = [&](const kv::PrefixRow& one) {
    const auto& [alive, stored_bytes, growth, writes, calls] = one.tally;
    return Top::Prefix{base::key_text(one.prefix),
                       alive,
                       stored_bytes,
                       rate(growth.keys),
                       rate(growth.bytes),
                       rate(static_cast<std::int64_t>(writes)),
                       calls,
                       static_cast<std::uint64_t>(one.score)};
  };
  Top::Keys keys{window / base::milliseconds(1), row({prefix, rankings.total}), {}, {}, {}, std::move(quotas)};
  std::ranges::transform(rankings.largest, std::back_inserter(keys.largest), row);
  std::ranges::transform(rankings.growing, std::back_inserter(keys.growing), row);
  std::ranges::transform(rankings.busiest, std::back_inserter(keys.busiest), row);
  return keys;
}

void fields(Fields& io, Top::Prefix& row) {
  io("prefix", row.prefix);
  io("keys", row.alive.keys);
  io("bytes", row.alive.bytes);
  io("stored_bytes", row.stored_bytes);
  io("new_keys_per_minute", row.new_keys);
  io("new_bytes_per_minute", row.new_bytes);
  io("writes_per_minute", row.writes);
  io("reads_per_minute", row.calls.reads);
  io("tried_writes_per_minute", row.calls.tried_writes);
  io("bytes_per_minute", row.calls.bytes);
  io.sparse("score", row.score);
}

void fields(Fields& io, Top::Keys& keys) {
  io("window_ms", keys.window_ms);
  io("total", keys.total);
  io("largest", keys.largest);
  io("growing", keys.growing);
  io("busiest", keys.busiest);
  io("quotas", keys.quotas);
}

void fields(Fields& io, TopClient& client) {
  io("name", client.who.name);
  io("address", client.who.address);
  io.sparse("port", client.who.port);
  io("members", client.members);
  io("connections", client.counts.connections);
  io("watches", client.counts.watches);
  io("writes_per_minute", client.counts.calls.writes);
  io("reads_per_minute", client.counts.calls.reads);
  io("other_calls_per_minute", client.counts.calls.others);
  io("refusals_per_minute", client.counts.refusals);
  io("received_bytes_per_minute", client.counts.received_bytes);
  io("sent_bytes_per_minute", client.counts.sent_bytes);
}

void fields(Fields& io, Top::Missing& missing) {
  io("member", missing.member);
  io("reason", missing.reason);
}

void fields(Fields& io, Top& top) {
  io("member", top.member);
  io.require(io("clients", top.clients));
  io("missing", top.missing);
  io("prefixes", top.keys);
  io.sparse("obstacle", top.obstacle);
  if (io.is_reading() || !top.slow_requests.empty()) io("slow_requests", top.slow_requests);
}

std::string encode_top(const Top& top) { return to_json(top) + '\n'; }

std::optional<Top> parse_top(std::string_view json) { return from_json<Top>(json); }

}  // namespace whitewater::status
