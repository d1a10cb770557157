// LoadOptions: all that can be asked of a load. The command line fills it; the load and its parts only read it.
#pragma once

#include <sys/types.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "base/time.hpp"
#include "load/statistics.hpp"
#include "load/tls.hpp"

namespace whitewater::bench {

enum class Protocol : std::uint8_t { json, grpc };
// Those from `list` on need gRPC. `fill`, `grant`, `scan` and `fleet_fill` end when their work is done.
enum class Operation : std::uint8_t {
  put,
  range,
  serializable_range,
  list,
  update,
  fill,
  grant,
  renew,
  scan,
  fleet,
  fleet_fill
};

struct WatchOptions {
  std::size_t watchers = 0;  // of the key prefix, each on a stream of its own
  // If there are any, the watchers take these prefixes in turn, instead of the key prefix.
  std::vector<std::string> prefixes{};
  std::size_t connections = 10;
  bool wants_previous = false;  // prev_kv
  // A closed loop pauses while so many of its writes have not reached every watcher. Without this bound a server could
  // acknowledge writes quickly and leave their events for later.
  std::uint64_t lag_max = 100;
};

struct LoadOptions {
  Operation operation = Operation::put;
  Protocol protocol = Protocol::json;
  TlsContext tls;                      // null for plain text
  std::vector<std::string> endpoints;  // "host:port"; connections go to all of their addresses in turn
  std::size_t connections = 16;
  std::size_t streams = 1;  // requests under way on each connection; more than one needs gRPC
  double rate = 0;          // operations/s over all connections; 0: closed loop
  double seconds = 10;
  double warmup_seconds = 1;  // what is meant to begin in it is not counted
  std::size_t value_bytes = 256;
  bool has_hex_values = false;  // put: a new text for each value, as fill and update always write
  std::uint64_t keys = 10'000;  // drawn at random
  std::string key_prefix = "load/";
  std::size_t key_digits = 0;   // the number in a key is padded with zeros to so many
  std::uint64_t page_keys = 0;  // list: so many from a random key on; 0: the whole prefix. scan: of each page
  bool is_keys_only = false;    // list
  std::uint64_t nodes = 1000;   // of the Kubernetes cluster that `fleet` imitates
  std::uint64_t leases = 10'000;
  std::int64_t lease_ttl_seconds = 3600;
  WatchOptions watch;
  double compaction_seconds = 0;              // between compactions; 0: none
  bool compacts_once = false;                 // physically, after that time, and up to the load's first write
  base::Duration timeout = base::seconds(3);  // of one request, from its sending
  std::uint64_t seed = 1;
  std::string record_path;         // every key is written once, and what is acknowledged is kept there
  std::vector<pid_t> server_pids;  // processes of this machine whose CPU time is counted
  // Over JSON: sends "whitewater-timing: 1" and hands over the Server-Timing field of each measured answer.
  std::function<void(double latency_us, std::string_view server_timing)> on_timing;
  std::function<void(const Progress&)> on_second;
  const std::atomic<bool>* is_stopped = nullptr;  // ends the load early, with its result
};

}  // namespace whitewater::bench
