#include "load/load.hpp"

#include <optional>
#include <stdexcept>

#include "load/driver.hpp"
#include "load/fleet_workloads.hpp"
#include "load/key_workloads.hpp"
#include "load/lease_workloads.hpp"
#include "load/update_workload.hpp"

namespace whitewater::bench {
namespace {

constexpr double listing_seconds_max = 3600;

LoadResult run_puts(const LoadOptions& options) {
  const bool is_recorded = !options.record_path.empty();
  const Writes writes{is_recorded ? make_unique_prefix(options.key_prefix) : options.key_prefix, options.value_bytes,
                      options.seed};
  std::optional<RecordWriter> record;
  if (is_recorded) record.emplace(options.record_path, writes);
  LoadResult result = drive(options, *make_puts(options, writes), record ? &*record : nullptr);
  if (record) record->finish();
  return result;
}

// Runs a finite workload before the load of `options`, and measures nothing of it.
void prepare(const LoadOptions& options, Workload& workload, const std::string& what) {
  LoadOptions plain;
  plain.protocol = Protocol::grpc;
  plain.tls = options.tls;
  plain.endpoints = options.endpoints;
  plain.connections = 1;
  plain.seconds = listing_seconds_max;
  plain.timeout = options.timeout;
  plain.is_stopped = options.is_stopped;
  const LoadResult result = drive(plain, workload);
  if (result.is_unfinished) throw std::runtime_error("cannot " + what + ". " + result.first_error);
}

std::vector<std::int64_t> list_revisions(const LoadOptions& options) {
  RevisionListing listing(options);
  prepare(options, listing, "list the keys' revisions");
  return listing.take_revisions();
}

LoadResult run_fleet(const LoadOptions& options) {
  EventLease lease;
  prepare(options, lease, "grant the events' lease");
  FleetWrites writes(options, lease.id(), list_revisions);
  return drive(options, writes);
}

}  // namespace

LoadResult run_load(const LoadOptions& options) {
  switch (options.operation) {
    case Operation::put:
      return run_puts(options);
    case Operation::range:
    case Operation::serializable_range:
      return drive(options, *make_gets(options));
    case Operation::list:
      return drive(options, *make_lists(options));
    case Operation::update: {
      Updates updates(options, list_revisions(options), RandomValues::hexadecimal(options.value_bytes, options.seed));
      return drive(options, updates);
    }
    case Operation::fill:
      return drive(options, *make_fill(options));
    case Operation::grant:
      return drive(options, *make_grants(options));
    case Operation::renew:
      return drive(options, *make_renewals(options));
    case Operation::scan:
      return drive(options, *make_scan(options));
    case Operation::fleet:
      return run_fleet(options);
    case Operation::fleet_fill:
      return drive(options, *make_fleet_fill(options));
  }
  return {};
}

}  // namespace whitewater::bench
