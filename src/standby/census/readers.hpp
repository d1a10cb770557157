// Readers detects the clients that bypass a standby and read or watch directly at the source cluster that it
// replicates. Such clients change no data, so they show up only in the source's metrics. The standby itself has one
// watch there and reads through transactions, so every other watcher and every Range request belongs to a client. The
// class does no I/O.
#pragma once

#include <map>

#include "standby/census/findings.hpp"
#include "standby/source_facts.hpp"

namespace whitewater::standby {

// Parses a /metrics page in Prometheus' text format. Returns nullopt unless the page comes from a member of etcd or
// Whitewater.
[[nodiscard]] std::optional<SourceMetrics> parse_metrics(std::string_view page);

class Readers {
 public:
  // Records the metrics that were scraped from the members of the standby's source cluster. `has_own_watch` is true if
  // the standby itself had a watch open there during the scrape. That watch is then subtracted from the number of
  // watchers.
  void on_scrape(base::Instant now, Scrape scrape, bool has_own_watch);
  void add_findings(base::Instant now, Findings& findings) const;

 private:
  std::map<std::uint64_t, SourceMetrics> members_;
  std::optional<Scrape> last_;
  std::uint64_t watchers_ = 0;
  // The number of client reads seen at the standby's source cluster. The count restarts after a pause of `quiet_time`
  // in the reads.
  std::uint64_t reads_ = 0;
  std::optional<base::Instant> read_at_;
};

}  // namespace whitewater::standby
