// Readers: the clients that only read or watch at the source. Nothing but its metrics shows them. The standby itself has one
// watch there, and reads by transactions, so every other watcher and every Range is a client's. Pure.
#pragma once

#include <map>

#include "standby/census/findings.hpp"
#include "standby/source_facts.hpp"

namespace whitewater::standby {

// Of a page in Prometheus' text format. Nothing unless it is that of a member of etcd or Whitewater.
[[nodiscard]] std::optional<SourceMetrics> parse_metrics(std::string_view page);

class Readers {
 public:
  // `has_own_watch`: at any time during the scrape.
  void on_scrape(base::Instant now, Scrape scrape, bool has_own_watch);
  void add_findings(base::Instant now, Findings& findings) const;

 private:
  std::map<std::uint64_t, SourceMetrics> members_;
  std::optional<Scrape> last_;
  std::uint64_t watchers_ = 0;
  std::uint64_t reads_ = 0;  // since the last quiet time
  std::optional<base::Instant> read_at_;
};

}  // namespace whitewater::standby
