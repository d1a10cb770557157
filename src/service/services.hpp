// Services: all services of one member behind their Boundary, and the table of which function serves which method.
// Owned by the server; the replica's thread. It has no socket, and its header has no generated message.
#pragma once

#include <memory>

#include "net/task_group.hpp"
#include "service/call/boundary.hpp"
#include "service/call/diversion.hpp"
#include "service/call/slow_log.hpp"
#include "service/guard.hpp"
#include "service/kv/kv_service.hpp"
#include "service/operator_view.hpp"
#include "service/watch_service.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

struct ServicesOptions {
  GuardOptions guard{};
  unsigned bcrypt_cost = 10;
  KvOptions kv{};
  WatchOptions watch{};
  base::Duration election_timeout = base::seconds(1);
  std::uint64_t seed = 0;  // not to be known by clients
};

// What the services use. All outlive them.
struct ServicesContext {
  Host& host;
  OperatorView& view;
  status::Registry& registry;
  status::ServerMetrics& metrics;
  net::MemoryShare& answers;  // counts what answers hold while they are made
  net::TaskGroup& tasks;      // for work that goes on after its call; joined before the services end
  base::LogSink& sink;
};

class Services {
 public:
  Services(const ServicesOptions& options, const ServicesContext& context);
  ~Services();
  Services(const Services&) = delete;
  Services& operator=(const Services&) = delete;

  [[nodiscard]] Boundary& boundary();
  [[nodiscard]] Guard& guard();
  [[nodiscard]] KvService& kv();
  [[nodiscard]] WatchService& watch();
  [[nodiscard]] SlowLog& slow_log();

  // As in AuthService, BackupService and Turns.
  net::Awaitable<Guard::Refusal> enable_with_root(std::string password);
  void set_backup_rate(std::uint64_t bytes_per_s);
  [[nodiscard]] std::int64_t backup_verified_unix_s() const;
  void keep_house();
  void end_waits();
  // Of what clients do and read. Once in each status::sample_interval.
  void end_sample(base::Duration length);
  [[nodiscard]] std::vector<status::ClientLoad> busiest_clients(std::size_t count) const;
  // While this member's store is damaged, or the member is outranked or diverged, this ends the watches and keep-alives and
  // returns true. Call it several times a second, and before a repaired store takes the damaged one's place.
  bool maybe_end_streams();
  // This member refuses clients for a reason that may last, and tells an operator's status request what that reason is.
  [[nodiscard]] bool answers_only_operators();
  // As Diversion::look.
  [[nodiscard]] Diversion::Orders divert(bool is_allowed);

 private:
  struct All;
  std::unique_ptr<All> all_;
};

}  // namespace whitewater::service
