#include "cli/top_report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>

#include "base/json_fields.hpp"
#include "base/text.hpp"
#include "cli/print.hpp"
#include "cli/quota_table.hpp"
#include "status/quotas.hpp"

namespace whitewater::cli {
namespace {

using Object = boost::json::object;

std::vector<const Object*> objects_of(const Object& owner, std::string_view key) {
  std::vector<const Object*> objects;
  const auto* list = owner.if_contains(key);
  if (list == nullptr || !list->is_array()) return objects;
  for (const boost::json::value& item : list->get_array()) {
    if (item.is_object()) objects.push_back(&item.get_object());
  }
  return objects;
}

double figure_of(const Object& row, std::string_view key) {
  const auto* value = row.if_contains(key);
  return value != nullptr && value->is_number() ? value->to_number<double>() : 0;
}

std::string count_cell(const Object& row, std::string_view key) { return std::to_string(base::number_of(row, key)); }
std::string bytes_cell(const Object& row, std::string_view key) { return describe_bytes(base::number_of(row, key)); }

// These two make a rate of a minute into one of a second. A rate that is not known is a question mark.
std::string rate_cell(const Object& row, std::string_view key) {
  if (!row.contains(key)) return "?";
  const double rate = figure_of(row, key) / 60;
  return rate == 0 || std::abs(rate) >= 10 ? fmt::format("{:.0f}", rate) : fmt::format("{:.2g}", rate);
}

std::string byte_rate_cell(const Object& row, std::string_view key) {
  if (!row.contains(key)) return "?";
  const double rate = figure_of(row, key) / 60;
  return (rate < 0 ? "-" : "") + describe_bytes(static_cast<std::uint64_t>(std::ceil(std::abs(rate))));
}

std::string prefix_table(const Object& prefixes, std::string_view ranking, const std::string& title) {
  std::vector<Words> rows;
  for (const Object* row : objects_of(prefixes, ranking)) {
    const std::string prefix = base::text_of(*row, "prefix");
    rows.push_back({prefix.empty() ? "(all keys)" : prefix, count_cell(*row, "keys"), bytes_cell(*row, "bytes"),
                    bytes_cell(*row, "stored_bytes"), rate_cell(*row, "new_keys_per_minute"),
                    byte_rate_cell(*row, "new_bytes_per_minute"), rate_cell(*row, "writes_per_minute"),
                    rate_cell(*row, "reads_per_minute")});
  }
  if (rows.empty()) return "";
  return "\n" + format_table(
                    {title, "KEYS", "BYTES", "WITH HISTORY", "NEW KEYS/S", "NEW BYTES/S", "WRITES/S", "READS/S"}, rows);
}

std::string prefix_tables(const Object& prefixes, std::size_t quotas_max) {
  std::string text;
  if (const auto* total = prefixes.if_contains("total"); total != nullptr && total->is_object()) {
    const Object& all = total->get_object();
    const std::string prefix = base::text_of(all, "prefix");
    text = fmt::format("{} keys{}: {}, with their history {}\n", count_cell(all, "keys"),
                       prefix.empty() ? "" : " below " + prefix, bytes_cell(all, "bytes"),
                       bytes_cell(all, "stored_bytes"));
  }
  if (base::number_of(prefixes, "window_ms") == 0) {
    text +=
        "Growth and writes are not known now: this member has just started, or the history has just been compacted.\n";
  }
  text += prefix_table(prefixes, "largest", "LARGEST") + prefix_table(prefixes, "growing", "FASTEST-GROWING") +
          prefix_table(prefixes, "busiest", "BUSIEST");
  const auto* list = prefixes.if_contains("quotas");
  std::vector<kv::QuotaUse> quotas = list != nullptr ? status::quotas_in(*list) : std::vector<kv::QuotaUse>();
  std::ranges::sort(quotas, std::greater(), &kv::QuotaUse::ratio);
  if (quotas.size() > quotas_max) quotas.resize(quotas_max);
  return quotas.empty() ? text : text + "\n" + format_quotas(Output::table, quotas);
}

std::string address_cell(const Object& client) {
  std::string address = base::text_of(client, "address");
  if (address.empty()) return "a local process";
  if (!client.contains("port")) return address;
  return (address.find(':') == std::string::npos ? address : "[" + address + "]") + ":" + count_cell(client, "port");
}

// A client's name is not trusted to leave the terminal alone.
std::string client_table(const Object& top) {
  std::vector<Words> rows;
  for (const Object* client : objects_of(top, "clients")) {
    const std::string name = base::key_text(base::text_of(*client, "name"));
    rows.push_back({name.empty() ? "-" : name, address_cell(*client), count_cell(*client, "connections"),
                    rate_cell(*client, "writes_per_minute"), rate_cell(*client, "reads_per_minute"),
                    rate_cell(*client, "other_calls_per_minute"), rate_cell(*client, "refusals_per_minute"),
                    byte_rate_cell(*client, "received_bytes_per_minute"),
                    byte_rate_cell(*client, "sent_bytes_per_minute"), count_cell(*client, "watches")});
  }
  if (rows.empty()) return "\nNo client has called lately.\n";
  return "\n" + format_table({"CLIENT", "FROM", "CONNS", "WRITES/S", "READS/S", "OTHER/S", "REFUSED/S", "IN/S", "OUT/S",
                              "WATCHES"},
                             rows);
}

}  // namespace

std::string format_top(const boost::json::object& top, std::size_t quotas_max) {
  const auto* prefixes = top.if_contains("prefixes");
  std::string text =
      prefixes != nullptr && prefixes->is_object()
          ? prefix_tables(prefixes->get_object(), quotas_max)
          : "No prefixes: they are shown to root (--user root), by a member that has caught up and serves the JSON API.\n";
  text += client_table(top);
  for (const Object* missing : objects_of(top, "missing")) {
    text += fmt::format("Without the clients and reads of {}, which {}.\n",
                        base::key_text(base::text_of(*missing, "member")),
                        base::key_text(base::text_of(*missing, "reason")));
  }
  return text;
}

}  // namespace whitewater::cli
