// Watchers: the watch streams beside a load, spread over connections of their own in the load's epoll. What they receive
// goes into an EventLedger. A connection that breaks is not made again: its events count as missing.
#pragma once

#include <cstdint>
#include <memory>
#include <vector>

#include "load/addresses.hpp"
#include "load/event_ledger.hpp"
#include "load/options.hpp"

namespace whitewater::bench {

class Watchers {
 public:
  static constexpr std::uint64_t event_mark = std::uint64_t{1} << 61;  // in the data of its events

  Watchers(const LoadOptions& options, int epoll);
  ~Watchers();
  Watchers(const Watchers&) = delete;
  Watchers& operator=(const Watchers&) = delete;

  void open(const Addresses& addresses);  // once, when an address is known
  void on_event(std::uint64_t data, std::uint32_t events);

  [[nodiscard]] EventLedger& ledger() { return ledger_; }

 private:
  class Group;

  TlsContext tls_;
  EventLedger ledger_;
  std::vector<std::string> requests_;  // one for each prefix
  std::vector<std::unique_ptr<Group>> groups_;
};

}  // namespace whitewater::bench
