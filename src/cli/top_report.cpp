#include "cli/top_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <ranges>

#include "base/host_port.hpp"
#include "base/utf8.hpp"
#include "cli/print.hpp"
#include "cli/quota_table.hpp"
#include "status/router.hpp"

namespace whitewater::cli {
namespace {

std::string bytes_cell(std::int64_t bytes) { return describe_bytes(static_cast<std::uint64_t>(bytes)); }

// Formats a per-minute rate as a per-second rate. Returns "?" if the rate is unknown.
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

using Ranking = std::vector<status::Top::Prefix>;

// Returns whether longer prefixes in `ranking` account for more than half of the score of the key prefix `row`. For
// example, "/registry/" adds little information if most of its load comes from "/registry/pods/".
bool is_explained(const status::Top::Prefix& row, const Ranking& ranking) {
  const auto is_below = [](const auto& one, const auto& other) {
    return one.prefix != other.prefix && one.prefix.starts_with(other.prefix);
  };
  std::uint64_t score = 0;
  for (const status::Top::Prefix& inner : ranking) {
    const auto is_between = [&](const auto& middle) { return is_below(inner, middle) && is_below(middle, row); };
    if (is_below(inner, row) && std::ranges::none_of(ranking, is_between)) score += inner.score;
  }
  return score > row.score / 2;
}

// Selects at most `rows_max` rows. It first drops prefixes such as "/" and "/registry/" that mostly sum up other rows,
// because on a small terminal they would displace the prefixes that cause the load.
Ranking most_telling(const Ranking& whole, std::size_t rows_max) {
  Ranking rows;
  std::size_t spare = whole.size() - std::min(whole.size(), rows_max);
  for (const status::Top::Prefix& row : whole) {
    if (spare > 0 && is_explained(row, whole)) {
      --spare;
    } else if (rows.size() < rows_max) {
      rows.push_back(row);
    }
  }
  return rows;
}

std::string prefix_table(const Ranking& ranking, const std::string& title, Words spare_columns, Width width) {
  if (ranking.empty()) return "";
  Table table{{title, "KEYS", "BYTES", "WITH HISTORY", "NEW KEYS/S", "NEW BYTES/S", "WRITES/S", "READS/S", "TRIED/S",
               "TRAFFIC/S"},
              {},
              std::move(spare_columns)};
  for (const status::Top::Prefix& row : ranking) {
    table.rows.push_back({row.prefix.empty() ? "(all keys)" : row.prefix, std::to_string(row.alive.keys),
                          bytes_cell(row.alive.bytes), describe_bytes(row.stored_bytes), rate_cell(row.new_keys),
                          byte_rate_cell(row.new_bytes), rate_cell(row.writes), rate_cell(row.calls.reads),
                          rate_cell(row.calls.tried_writes), byte_rate_cell(row.calls.bytes)});
  }
  return "\n" + format_fitted(table, width);
}

std::string prefix_tables(const status::Top::Keys& keys, std::size_t rows_max, Width width) {
  const status::Top::Prefix& all = keys.total;
  std::string text = fmt::format("{} keys{}: {}, with their history {}\n", all.alive.keys,
                                 all.prefix.empty() ? "" : " below " + all.prefix, bytes_cell(all.alive.bytes),
                                 describe_bytes(all.stored_bytes));
  if (keys.window_ms == 0) text += "Growth and writes are not known so soon after a start or a compaction.\n";
  // The third argument of prefix_table() lists the columns that may be dropped on a narrow terminal. It never includes
  // a column by which that table is sorted.
  text += prefix_table(most_telling(keys.largest, rows_max), "LARGEST",
                       {"TRAFFIC/S", "TRIED/S", "READS/S", "WRITES/S", "NEW BYTES/S", "NEW KEYS/S", "BYTES", "KEYS"},
                       width);
  text += prefix_table(most_telling(keys.growing, rows_max), "FASTEST-GROWING",
                       {"TRAFFIC/S", "TRIED/S", "READS/S", "WRITES/S", "WITH HISTORY", "BYTES", "KEYS", "NEW KEYS/S"},
                       width);
  text += prefix_table(most_telling(keys.busiest, rows_max), "BUSIEST",
                       {"NEW BYTES/S", "NEW KEYS/S", "WITH HISTORY", "BYTES", "KEYS", "WRITES/S"}, width);
  std::vector<kv::QuotaUse> quotas = keys.quotas;
  std::ranges::sort(quotas, std::greater(), &kv::QuotaUse::ratio);
  if (quotas.size() > rows_max) quotas.resize(rows_max);
  if (!quotas.empty()) text += "\n" + format_fitted(quota_table(quotas), width);
  const bool has_escapes = text.find("\\x") != std::string::npos;
  return has_escapes ? text + "\\xNN stands for a byte. Other commands take such a prefix with --escaped.\n" : text;
}

std::string address_cell(const status::ClientName& who) {
  if (who.address.empty()) return "a local process";
  return who.port == 0 ? who.address : describe(base::HostPort{who.address, who.port});
}

// Formats the table of clients for `whitewater top`. Client names are escaped, because they may contain terminal
// control characters. `top.clients` holds the busiest clients by each of several metrics, so it may be longer than
// --rows.
std::string client_table(const status::Top& top, std::size_t rows_max, Width width) {
  std::vector<Words> rows;
  for (const status::TopClient& client : top.clients | std::views::take(rows_max)) {
    const status::ClientCounts& counts = client.counts;
    rows.push_back({client.who.name.empty() ? "-" : base::key_text(client.who.name), address_cell(client.who),
                    std::to_string(counts.connections), rate_cell(counts.calls.writes), rate_cell(counts.calls.reads),
                    rate_cell(counts.calls.others), rate_cell(counts.refusals), byte_rate_cell(counts.received_bytes),
                    byte_rate_cell(counts.sent_bytes), std::to_string(counts.watches)});
  }
  if (rows.empty()) return "\nNo client has called lately.\n";
  const Words header{"CLIENT",  "FROM",      "CONNS", "WRITES/S", "READS/S",
                     "OTHER/S", "REFUSED/S", "IN/S",  "OUT/S",    "WATCHES"};
  return "\n" + format_fitted({header, std::move(rows), {"OTHER/S", "IN/S", "CONNS", "WATCHES", "REFUSED/S"}}, width);
}

std::string milliseconds_cell(std::int64_t us) { return fmt::format("{:.0f} ms", static_cast<double>(us) / 1000); }

std::string slow_request_table(const status::Top& top, std::size_t rows_max, Width width) {
  const auto or_dash = [](const std::string& text) { return text.empty() ? "-" : text; };
  std::vector<Words> rows;
  for (const status::SlowRequest& request : top.slow_requests | std::views::take(rows_max)) {
    const status::SlowRequest::StageTime* longest = status::longest_stage(request);
    rows.push_back({or_dash(request.key), base::key_text(request.method.substr(request.method.rfind('/') + 1)),
                    milliseconds_cell(request.total_us), longest != nullptr ? base::key_text(longest->stage) : "-",
                    fmt::format("{} s ago", request.age_ms / 1000),
                    or_dash(base::key_text(request.client.empty() ? request.address : request.client)),
                    base::key_text(request.member), describe_bytes(request.request_bytes),
                    describe_bytes(request.answer_bytes), base::key_text(request.outcome)});
  }
  if (rows.empty()) return "";
  const Words header{"SLOW REQUEST", "METHOD", "TOOK", "MOSTLY IN", "WHEN", "CLIENT", "MEMBER", "IN", "OUT", "OUTCOME"};
  return "\n" + format_fitted({header, std::move(rows), {"IN", "OUTCOME", "MEMBER", "OUT", "CLIENT"}}, width);
}

std::string without_prefixes(const status::Top& top) {
  if (top.obstacle.empty())
    return "No prefixes: they are shown to root (--user root), by a member that has caught up and serves the JSON API.\n";
  return fmt::format("No prefixes from {}: {}\n", base::key_text(top.member), base::key_text(top.obstacle));
}

std::string format_tables(const status::Top& top, std::size_t rows_max, std::size_t clients_max, Width width) {
  std::string text = top.keys ? prefix_tables(*top.keys, rows_max, width) : without_prefixes(top);
  text += client_table(top, clients_max, width);
  for (const auto& [member, reason] : top.missing) {
    text +=
        fmt::format("Without the clients and calls of {}, which {}.\n", base::key_text(member), base::key_text(reason));
  }
  return text + slow_request_table(top, rows_max, width);
}

}  // namespace

std::string format_top(const status::Top& top, std::size_t rows_max, Width width) {
  return format_tables(top, rows_max, top.clients.size(), width);
}

std::string format_top_screen(const status::Top& top, std::size_t lines, Width width) {
  for (std::size_t rows = std::max<std::size_t>(lines / 2, 1);; --rows) {
    std::string text = format_tables(top, rows, rows, width);
    if (rows == 1 || static_cast<std::size_t>(std::ranges::count(text, '\n')) <= lines) return text;
  }
}

std::string top_target(std::string_view prefix, std::uint64_t rows) {
  std::string target = fmt::format("{}?rows={}&prefix=", status::TopPage::path, rows);
  for (const char byte : prefix) target += fmt::format("%{:02X}", static_cast<unsigned char>(byte));
  return target;
}

}  // namespace whitewater::cli
