#include "status/member_stats.hpp"

#include "api/json/writer.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::status {
namespace {

void write_samples(api::JsonWriter& json, const std::deque<Sample>& samples, base::Instant now) {
  const auto column = [&](std::string_view name, const auto& value_of) {
    json.key(name).begin_array();
    for (const Sample& sample : samples) json.number(static_cast<std::uint64_t>(value_of(sample)));
    json.end_array();
  };
  json.begin_object();
  column("age_ms", [now](const Sample& sample) { return (now - sample.end) / base::milliseconds(1); });
  column("length_ms", [](const Sample& sample) { return sample.length / base::milliseconds(1); });
  column("reads", [](const Sample& sample) { return sample.calls.reads; });
  column("writes", [](const Sample& sample) { return sample.calls.writes; });
  column("others", [](const Sample& sample) { return sample.calls.others; });
  column("failures", [](const Sample& sample) { return sample.failures; });
  const auto latency = [&](std::string_view name, std::size_t i) {
    const auto of = [i](const Sample& sample) { return i < sample.stages.size() ? sample.stages[i] : Percentiles{}; };
    json.key(name).begin_object();
    column("p50_us", [&](const Sample& sample) { return of(sample).p50_us; });
    column("p99_us", [&](const Sample& sample) { return of(sample).p99_us; });
    json.end_object();
  };
  json.key("stages").begin_object();
  for (std::size_t i = 0; i < stage_count; ++i) latency(describe(static_cast<Stage>(i)), i);
  json.end_object();
  latency("total", stage_count);  // of whole writes; it follows the stages
  json.end_object();
}

// By address alone.
void write_clients(api::JsonWriter& json, const std::vector<ClientLoad>& clients) {
  std::map<ClientName, ClientCounts> addresses;
  for (const ClientLoad& client : clients) addresses[{.address = client.who.address}] += {client.counts.calls};
  json.begin_array();
  for (const ClientLoad& client : busiest_of(addresses, listed_clients_max)) {
    json.begin_object().key("address").string(client.who.address);
    json.key("reads").number(client.counts.calls.reads);
    json.key("writes").number(client.counts.calls.writes);
    json.key("others").number(client.counts.calls.others).end_object();
  }
  json.end_array();
}

}  // namespace

std::string encode_stats(const MemberStats& stats, const std::deque<Sample>& samples, base::Instant now) {
  std::string out;
  api::JsonWriter json(out);
  json.begin_object();
  json.key("resident_bytes").number(stats.resident_bytes);
  json.key("memory_bytes").number(stats.memory_bytes);
  json.key("has_memory_limit").boolean(stats.has_memory_limit);
  json.key("revision").number(static_cast<std::uint64_t>(stats.revision));
  json.key("keys").number(stats.keys);
  json.key("backup_verified_unix_s").number(static_cast<std::uint64_t>(stats.backup_verified_unix_s));
  json.key("shares").begin_array();
  for (const MemoryShare& share : stats.shares) {
    json.begin_object().key("name").string(share.name);
    json.key("used_bytes").number(share.used_bytes);
    json.key("limit_bytes").number(share.limit_bytes).end_object();
  }
  json.end_array();
  json.key("volume_bytes").number(stats.volume_bytes);
  json.key("volume_free_bytes").number(stats.volume_free_bytes);
  json.key("store_bytes").number(stats.store_bytes);
  json.key("quota_bytes").number(stats.quota_bytes);
  json.key("log_segments").number(stats.log_segments);
  json.key("log_segments_max").number(stats.log_segments_max);
  json.key("certificate_expires_unix_s").number(static_cast<std::uint64_t>(stats.certificate_expires_unix_s));
  json.key("peer_certificate_expires_unix_s").number(static_cast<std::uint64_t>(stats.peer_certificate_expires_unix_s));
  if (stats.clients) write_clients(json.key("client_calls_per_minute"), *stats.clients);
  write_samples(json.key("samples"), samples, now);
  json.end_object();
  return out;
}

}  // namespace whitewater::status
