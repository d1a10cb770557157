#include "status/member_stats.hpp"

#include "status/fields.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::status {
namespace {

void sample_fields(Fields& io, const std::deque<Sample>& samples, base::Instant now) {
  const auto column = [&](const auto& value_of) {
    std::vector<std::uint64_t> values(samples.size());
    std::ranges::transform(samples, values.begin(), value_of);
    return values;
  };
  io("age_ms", column([now](const Sample& sample) { return (now - sample.end) / base::milliseconds(1); }));
  io("length_ms", column([](const Sample& sample) { return sample.length / base::milliseconds(1); }));
  io("reads", column([](const Sample& sample) { return sample.calls.reads; }));
  io("writes", column([](const Sample& sample) { return sample.calls.writes; }));
  io("others", column([](const Sample& sample) { return sample.calls.others; }));
  io("failures", column([](const Sample& sample) { return sample.failures; }));
  const auto latency = [&](std::size_t i, Fields& stage) {
    const auto of = [i](const Sample& sample) { return i < sample.stages.size() ? sample.stages[i] : Percentiles{}; };
    stage("p50_us", column([&](const Sample& sample) { return of(sample).p50_us; }));
    stage("p99_us", column([&](const Sample& sample) { return of(sample).p99_us; }));
  };
  io("stages", [&](Fields& stages) {
    for (std::size_t i = 0; i < stage_count; ++i) stages(describe(static_cast<Stage>(i)), std::bind_front(latency, i));
  });
  // The total latency of writes is stored in Sample::stages after the latencies of the individual stages.
  io("total", std::bind_front(latency, stage_count));
}

std::vector<ClientLoad> by_address(const std::vector<ClientLoad>& clients) {
  std::map<ClientName, ClientCounts> addresses;
  for (const ClientLoad& client : clients) addresses[{.address = client.who.address}] += {client.counts.calls};
  return busiest_of(addresses, listed_clients_max);
}

}  // namespace

void fields(Fields& io, ClientLoad& client) {
  io("address", client.who.address);
  io("reads", client.counts.calls.reads);
  io("writes", client.counts.calls.writes);
  io("others", client.counts.calls.others);
}

void fields(Fields& io, MemoryShare& share) {
  io("name", share.name);
  io("used_bytes", share.used_bytes);
  io("limit_bytes", share.limit_bytes);
}

std::string encode_stats(const MemberStats& stats, const std::deque<Sample>& samples, base::Instant now) {
  return to_json([&](Fields& io) {
    io("resident_bytes", stats.resident_bytes);
    io("memory_bytes", stats.memory_bytes);
    io("has_memory_limit", stats.has_memory_limit);
    io("revision", stats.revision);
    io("keys", stats.keys);
    io("backup_verified_unix_s", stats.backup_verified_unix_s);
    io("shares", stats.shares);
    io("volume_bytes", stats.volume_bytes);
    io("volume_free_bytes", stats.volume_free_bytes);
    io("store_bytes", stats.store_bytes);
    io("quota_bytes", stats.quota_bytes);
    io("log_segments", stats.log_segments);
    io("log_segments_max", stats.log_segments_max);
    io("certificate_expires_unix_s", stats.certificate_expires_unix_s);
    io("peer_certificate_expires_unix_s", stats.peer_certificate_expires_unix_s);
    if (stats.clients) io("client_calls_per_minute", by_address(*stats.clients));
    io("samples", [&](Fields& inner) { sample_fields(inner, samples, now); });
  });
}

}  // namespace whitewater::status
