// Compactor: compacts beside a load as Kubernetes' API server does: in each period up to the revision that was the newest
// when the period before it ended. It has a connection of its own in the load's epoll. A compaction that is not answered
// when the next one is due has failed. With `compacts_once` it removes only the history from before the load.
#pragma once

#include <cstdint>

#include "load/connection.hpp"
#include "load/options.hpp"

namespace whitewater::bench {

class Compactor final : public Exchange::Listener {
 public:
  static constexpr std::uint64_t event_mark = std::uint64_t{1} << 60;  // the data of its events

  Compactor(const LoadOptions& options, int epoll, base::Instant begin);

  void on_written(std::int64_t revision);
  void on_tick(base::Instant time, const Addresses& addresses);
  void on_event(std::uint32_t events) { react(connection_.on_event(events)); }
  void on_answer(std::size_t slot, const Answer& answer) override;
  void give_up();  // on the compaction under way, if there is one

  [[nodiscard]] bool is_under_way() const { return is_under_way_; }
  [[nodiscard]] const CompactionResult& result() const { return result_; }

 private:
  void react(Connection::Event event);
  void fail(const std::string& error);

  TlsContext tls_;
  bool is_once_;
  base::Duration period_;
  base::Instant due_;
  Connection connection_;
  std::int64_t newest_revision_ = 0;
  std::int64_t marked_revision_ = 0;  // the newest one when the last period ended
  std::int64_t asked_revision_ = 0;
  bool is_under_way_ = false;
  CompactionResult result_;
};

}  // namespace whitewater::bench
