#include "cli/top_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "base/host_port.hpp"
#include "base/text.hpp"
#include "cli/print.hpp"
#include "cli/quota_table.hpp"

namespace whitewater::cli {
namespace {

std::string bytes_cell(std::int64_t bytes) { return describe_bytes(static_cast<std::uint64_t>(bytes)); }

// Rates are shown for a second, and as a question mark if they are not known.
std::string rate_cell(std::optional<double> per_minute) {
  if (!per_minute) return "?";
  const double rate = *per_minute / 60;
  return rate == 0 || std::abs(rate) >= 10 ? fmt::format("{:.0f}", rate) : fmt::format("{:.2g}", rate);
}

std::string byte_rate_cell(std::optional<double> per_minute) {
  if (!per_minute) return "?";
  const double rate = *per_minute / 60;
  return (rate < 0 ? "-" : "") + describe_bytes(static_cast<std::uint64_t>(std::ceil(std::abs(rate))));
}

std::string prefix_table(const std::vector<status::Top::Prefix>& ranking, const std::string& title) {
  std::vector<Words> rows;
  rows.reserve(ranking.size());
  for (const status::Top::Prefix& row : ranking) {
    rows.push_back({row.prefix.empty() ? "(all keys)" : row.prefix, std::to_string(row.alive.keys),
                    bytes_cell(row.alive.bytes), describe_bytes(row.stored_bytes), rate_cell(row.new_keys),
                    byte_rate_cell(row.new_bytes), rate_cell(row.writes), rate_cell(row.reads)});
  }
  if (rows.empty()) return "";
  return "\n" + format_table(
                    {title, "KEYS", "BYTES", "WITH HISTORY", "NEW KEYS/S", "NEW BYTES/S", "WRITES/S", "READS/S"}, rows);
}

std::string prefix_tables(const status::Top::Keys& keys, std::size_t quotas_max) {
  const status::Top::Prefix& all = keys.total;
  std::string text = fmt::format("{} keys{}: {}, with their history {}\n", all.alive.keys,
                                 all.prefix.empty() ? "" : " below " + all.prefix, bytes_cell(all.alive.bytes),
                                 describe_bytes(all.stored_bytes));
  if (keys.window_ms == 0) {
    text +=
        "Growth and writes are not known now: this member has just started, or the history has just been compacted.\n";
  }
  text += prefix_table(keys.largest, "LARGEST") + prefix_table(keys.growing, "FASTEST-GROWING") +
          prefix_table(keys.busiest, "BUSIEST");
  std::vector<kv::QuotaUse> quotas = keys.quotas;
  std::ranges::sort(quotas, std::greater(), &kv::QuotaUse::ratio);
  if (quotas.size() > quotas_max) quotas.resize(quotas_max);
  return quotas.empty() ? text : text + "\n" + format_quotas(Output::table, quotas);
}

std::string address_cell(const status::ClientName& who) {
  if (who.address.empty()) return "a local process";
  return who.port == 0 ? who.address : describe(base::HostPort{who.address, who.port});
}

// A client's name is not trusted to leave the terminal alone.
std::string client_table(const status::Top& top) {
  std::vector<Words> rows;
  for (const status::TopClient& client : top.clients) {
    const status::ClientCounts& counts = client.counts;
    rows.push_back({client.who.name.empty() ? "-" : base::key_text(client.who.name), address_cell(client.who),
                    std::to_string(counts.connections), rate_cell(counts.calls.writes), rate_cell(counts.calls.reads),
                    rate_cell(counts.calls.others), rate_cell(counts.refusals), byte_rate_cell(counts.received_bytes),
                    byte_rate_cell(counts.sent_bytes), std::to_string(counts.watches)});
  }
  if (rows.empty()) return "\nNo client has called lately.\n";
  return "\n" + format_table({"CLIENT", "FROM", "CONNS", "WRITES/S", "READS/S", "OTHER/S", "REFUSED/S", "IN/S", "OUT/S",
                              "WATCHES"},
                             rows);
}

}  // namespace

std::string format_top(const status::Top& top, std::size_t quotas_max) {
  std::string text =
      top.keys
          ? prefix_tables(*top.keys, quotas_max)
          : "No prefixes: they are shown to root (--user root), by a member that has caught up and serves the JSON API.\n";
  text += client_table(top);
  for (const auto& [member, reason] : top.missing) {
    text +=
        fmt::format("Without the clients and reads of {}, which {}.\n", base::key_text(member), base::key_text(reason));
  }
  return text;
}

}  // namespace whitewater::cli
