#include "standby/census/readers.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>

namespace whitewater::standby {

std::optional<SourceMetrics> parse_metrics(std::string_view page) {
  constexpr std::string_view id_head = "etcd_server_id{server_id=\"";
  constexpr double count_max = 1e18;
  SourceMetrics metrics;
  while (!page.empty()) {
    const std::string_view line = page.substr(0, page.find('\n'));
    page.remove_prefix(std::min(page.size(), line.size() + 1));
    const char* end = line.data() + line.size();
    const auto value = [&] {
      double number = 0;
      std::from_chars(line.data() + (line.rfind(' ') + 1), end, number);
      return number > 0 && number < count_max ? number : 0;
    };
    const auto has = [&](std::string_view label) { return line.find(label) != std::string_view::npos; };
    if (line.starts_with(id_head)) std::from_chars(line.data() + id_head.size(), end, metrics.member, 16);
    if (line.starts_with("etcd_debugging_mvcc_watcher_total ")) metrics.watchers = static_cast<std::uint64_t>(value());
    if (!line.starts_with("grpc_server_started_total{")) continue;
    if (has("grpc_method=\"Range")) metrics.ranges += static_cast<std::uint64_t>(value());
    if (has("grpc_method=\"Alarm\"")) metrics.alarm_calls += static_cast<std::uint64_t>(value());
  }
  return metrics.member != 0 ? std::optional(metrics) : std::nullopt;
}

// Counts client reads from the growth of each member's Range request counter, minus one for each Alarm request. The
// subtraction excludes `etcdctl endpoint health`, which reads a key and then lists the alarms, and which many Helm
// charts use as a probe.
void Readers::on_scrape(base::Instant now, Scrape scrape, bool has_own_watch) {
  std::uint64_t reads = 0;
  watchers_ = 0;
  for (const SourceMetrics& member : scrape.members) {
    watchers_ += member.watchers;
    SourceMetrics& before = members_.emplace(member.member, member).first->second;
    if (member.ranges < before.ranges || member.alarm_calls < before.alarm_calls) before = {};
    const std::uint64_t ranges = member.ranges - before.ranges;
    reads += ranges - std::min(ranges, member.alarm_calls - before.alarm_calls);
    before = member;
  }
  if (has_own_watch && watchers_ > 0) --watchers_;
  if (reads > 0 && !scrape.counts_own_reads) {
    reads_ = reads + (read_at_ && now < *read_at_ + quiet_time ? reads_ : 0);
    read_at_ = now;
  }
  last_ = std::move(scrape);
}

void Readers::add_findings(base::Instant now, Findings& findings) const {
  const bool is_behind_proxy = last_ && last_->is_behind_proxy;
  std::vector<Finding>& clients = is_behind_proxy ? findings.caveats : findings.clients;
  if (is_behind_proxy)
    findings.caveats.push_back(
        {"grpc-proxy reads and watches at the source itself, so readers and watchers refuse no promotion"});
  if (watchers_ > 0)
    clients.push_back({fmt::format("watchers are at the source: {}", watchers_), {}, now + base::seconds(3600)});
  if (read_at_ && now < *read_at_ + quiet_time) {
    clients.push_back({fmt::format("reads did not come through this standby: {}, the last {} ago", reads_,
                                   describe_time(now - *read_at_)),
                       {},
                       *read_at_ + quiet_time});
  } else if (read_at_) {
    findings.caveats.push_back({fmt::format("the last read that did not come through this standby was {} ago",
                                            describe_time(now - *read_at_))});
  }
  if (!last_) {
    findings.caveats.push_back({"readers and watchers have not been counted yet; wait a few seconds"});
  } else if (!last_->missing.empty()) {
    findings.caveats.push_back({fmt::format(
        "readers and watchers cannot be counted at {}: no /metrics is reached there. Look at the source's connections",
        fmt::join(last_->missing, ", "))});
  } else if (last_->counts_own_reads) {
    findings.caveats.push_back(
        {"readers cannot be counted while the source is over its quota. Look at its connections"});
  }
}

}  // namespace whitewater::standby
