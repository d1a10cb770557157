#include "status/top.hpp"

#include <cstdlib>
#include <map>

#include "api/json/writer.hpp"
#include "base/text.hpp"
#include "status/quotas.hpp"

namespace whitewater::status {
namespace {

std::string signed_per_minute(std::int64_t count, base::Duration window) {
  return (count < 0 ? "-" : "") + std::to_string(per_minute(static_cast<std::uint64_t>(std::abs(count)), window));
}

void write_prefix(api::JsonWriter& json, std::string_view prefix, const kv::PrefixTally& tally, base::Duration window) {
  json.begin_object().key("prefix").string(base::key_text(prefix));
  json.key("keys").number(static_cast<std::uint64_t>(tally.alive.keys));
  json.key("bytes").number(static_cast<std::uint64_t>(tally.alive.bytes));
  json.key("stored_bytes").number(tally.stored_bytes);
  if (window > base::Duration(0)) {
    json.key("new_keys_per_minute").raw(signed_per_minute(tally.growth.keys, window));
    json.key("new_bytes_per_minute").raw(signed_per_minute(tally.growth.bytes, window));
    json.key("writes_per_minute").number(per_minute(tally.writes, window));
  }
  json.key("reads_per_minute").number(tally.reads_per_minute).end_object();
}

void write_keys(api::JsonWriter& json, const Top::Keys& keys) {
  const auto ranking = [&](std::string_view name, const std::vector<kv::PrefixRow>& rows) {
    json.key(name).begin_array();
    for (const kv::PrefixRow& row : rows) write_prefix(json, row.prefix, row.tally, keys.window);
    json.end_array();
  };
  json.begin_object().key("window_ms").number(static_cast<std::uint64_t>(keys.window / base::milliseconds(1)));
  write_prefix(json.key("total"), keys.prefix, keys.rankings.total, keys.window);
  ranking("largest", keys.rankings.largest);
  ranking("growing", keys.rankings.growing);
  ranking("busiest", keys.rankings.busiest);
  json.key("quotas").raw(encode_quotas(keys.quotas)).end_object();
}

void write_top_client(api::JsonWriter& json, const TopClient& client) {
  const ClientCounts& counts = client.counts;
  json.begin_object().key("name").string(client.who.name).key("address").string(client.who.address);
  if (client.who.port != 0) json.key("port").number(client.who.port);
  json.key("members").begin_array();
  for (const std::string& member : client.members) json.string(member);
  json.end_array();
  json.key("connections").number(counts.connections).key("watches").number(counts.watches);
  json.key("writes_per_minute").number(counts.calls.writes);
  json.key("reads_per_minute").number(counts.calls.reads);
  json.key("other_calls_per_minute").number(counts.calls.others);
  json.key("refusals_per_minute").number(counts.refusals);
  json.key("received_bytes_per_minute").number(counts.received_bytes);
  json.key("sent_bytes_per_minute").number(counts.sent_bytes).end_object();
}

}  // namespace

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

std::string encode_top(const Top& top) {
  std::string out;
  api::JsonWriter json(out);
  json.begin_object().key("member").string(top.member).key("clients").begin_array();
  for (const TopClient& client : top.clients) write_top_client(json, client);
  json.end_array().key("missing").begin_array();
  for (const Top::Missing& one : top.missing) {
    json.begin_object().key("member").string(one.member).key("reason").string(one.reason).end_object();
  }
  json.end_array();
  if (top.keys) write_keys(json.key("prefixes"), *top.keys);
  json.end_object();
  return out + '\n';
}

}  // namespace whitewater::status
