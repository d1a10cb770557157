// Services holds all API services of one member, and the table that maps each method to its handler. The gateways reach
// the services only through the Boundary interface. This class uses no sockets, and this header includes no generated
// protobuf messages. The server owns this object, and it runs on the replica's thread.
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
  std::uint64_t seed = 0;  // The seed for the services' random numbers. Clients must not be able to learn it.
};

// The objects that the services depend on. All of them must outlive the services.
struct ServicesContext {
  Host& host;
  OperatorView& view;
  status::Registry& registry;
  status::ServerMetrics& metrics;
  net::MemoryShare& answers;  // The memory budget for responses that are being built.
  // Runs background work that continues after its request has ended. The group must be joined before the services are
  // destroyed.
  net::TaskGroup& tasks;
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

  // Each of these functions delegates to the service that is responsible:
  // - enable_with_root() creates the user root and enables auth.
  // - set_backup_rate() limits the rate at which snapshots are sent to clients.
  // - backup_verified_unix_s() returns the time up to which the continuous backup is verified.
  // - keep_house() does the periodic cleanup for backups and watches.
  // - end_waits() fails all waiting lock and election requests at shutdown.
  net::Awaitable<Guard::Refusal> enable_with_root(std::string password);
  void set_backup_rate(std::uint64_t bytes_per_s);
  [[nodiscard]] std::int64_t backup_verified_unix_s() const;
  void keep_house();
  void end_waits();
  // Ends the current sampling period of the statistics on client activity and on the keys that are read. Call this once
  // per status::sample_interval.
  void end_sample(base::Duration length);
  [[nodiscard]] std::vector<status::ClientLoad> busiest_clients(std::size_t count) const;
  // If this member must not serve its data, closes all watch and keep-alive streams and returns true. That is the case
  // in three states:
  // - The store is damaged.
  // - A second cluster runs behind the same service and takes precedence over this member's cluster.
  // - This member's log has diverged from the other members' logs.
  //
  // Call this several times a second, and before a repaired store replaces the damaged one.
  bool maybe_end_streams();
  // Returns true if this member refuses clients for a reason that may last, such as damage. It still answers an
  // operator's status request, and reports the reason there.
  [[nodiscard]] bool answers_only_operators();
  // Checks whether this member is slow, stalled or partitioned. If so, returns what the network threads must do to
  // client connections to move the clients to other members. If `is_allowed` is false, the member is treated as
  // healthy.
  [[nodiscard]] Diversion::Orders divert(bool is_allowed);

 private:
  struct All;
  std::unique_ptr<All> all_;
};

}  // namespace whitewater::service
