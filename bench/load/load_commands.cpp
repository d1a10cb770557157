#include "load/load_commands.hpp"

#include <algorithm>
#include <map>
#include <stdexcept>

#include "base/assert.hpp"
#include "load/fleet_workloads.hpp"

namespace whitewater::bench {
namespace {

constexpr std::uint64_t keys_max = 1'000'000'000;
constexpr std::uint64_t remembered_keys_max = 100'000'000;  // fill and update keep 4 and 12 bytes for each
constexpr std::size_t under_way_max = 1'000'000;
constexpr double load_seconds_max = 86'400;

constexpr const char* range_footer =
    R"(Each read is of one key, drawn from those that `put` with the same --keys and --key-prefix writes: run it first.
Everything else is as `whitewater-load put --help` says.)";
constexpr const char* put_footer =
    R"(A name is resolved again whenever a connection is made anew; connections go to all of its addresses in turn.
Every put ends as one of:
  completed  acknowledged
  failed     refused: it certainly did not happen
  unknown    it may have happened: no answer within --timeout-ms, a lost connection, an error that does not exclude it
  dropped    open loop: not sent, because it was 10 s behind or still waiting at the end
No error ends a load, only time or SIGTERM does. The latency of an open loop counts from the time at which a put was meant to
be sent, so that a stall shows in all the puts that it delayed.
Exit code: 0 something completed, 1 nothing did or a watcher did not get its events, 2 usage.)";
constexpr const char* list_footer =
    R"(Over gRPC. Answers are counted in bytes, and neither kept nor decoded, so they may have any size. Run `fill` first.
With --key-digits the order of the keys is that of their numbers, and every page is full.)";
constexpr const char* update_footer =
    R"(Over gRPC. Each transaction compares the mod_revision of a random key with the last one that this client knows, and puts
if they are equal, else gets. The revisions are listed before the start. A comparison that fails counts as missed.)";
constexpr const char* fill_footer =
    R"(Over gRPC, in transactions of up to 100 puts of hexadecimal text. One that fails is sent again.
Exit code: 0 all is written, 1 not: nothing was acknowledged for five time-outs, 2 usage.)";
constexpr const char* grant_footer = "Over gRPC. The leases have the IDs 1 to N. Exit codes are those of `fill`.";
constexpr const char* renew_footer =
    R"(Over gRPC. Run `grant` first. The renewals of a connection share one LeaseKeepAlive stream, on which --streams of them
are under way. An answer with another lease or another TTL counts as missed.)";
constexpr const char* scan_footer =
    R"(Over gRPC. All pages are read at the revision of the first, as Kubernetes lists. Answers are counted in bytes, and not decoded,
so the keys must exist and need --key-digits.)";
constexpr const char* fleet_footer =
    R"(Over gRPC, in an open loop. Run `fleet-fill` with the same --nodes first. For each node there are:
  /registry/leases/   1 object of 500 bytes, updated every 10 s
  /registry/minions/  1 object of 10 kB, updated every 300 s
  /registry/pods/     9 objects of 10 kB, of which one is updated every 40 s
  /registry/events/   a new object of 800 bytes every 40 s, with a lease of an hour
The numbers in the keys have 8 digits. Writes are the transactions of `update`. Values compress as pods do. Three watchers of
each kind ask for previous values, each on a connection of its own.)";

template <class Value>
CLI::Option* add_value(LoadLine& line, const char* name, Value& value, const char* type, const char* meaning) {
  return line.command->add_option(name, value, meaning)->capture_default_str()->type_name(type);
}

void add_protocol(LoadLine& line) {
  line.options.protocol = Protocol::json;
  line.command
      ->add_option("--protocol", line.options.protocol,
                   "json: etcd's HTTP/JSON gateway; grpc: what etcd's clients speak")
      ->transform(CLI::Transformer(std::map<std::string, Protocol>{{"json", Protocol::json}, {"grpc", Protocol::grpc}}))
      ->default_str("json")
      ->type_name("json|grpc");
}

// Of a load that lasts for a time.
void add_duration(LoadLine& line) {
  LoadOptions& options = line.options;
  add_value(line, "--seconds", options.seconds, "S", "measured time")->check(CLI::Range(0.1, load_seconds_max));
  add_value(line, "--warmup", options.warmup_seconds, "S", "time before it, not counted")
      ->check(CLI::Range(0.0, 3600.0));
}

void add_pace(LoadLine& line) {
  LoadOptions& options = line.options;
  line.command
      ->add_option("--rate", options.rate, "requests/s over all connections (open loop); without it, a closed loop")
      ->check(CLI::Range(0.001, 1e6))
      ->type_name("R");
  add_duration(line);
}

// A load that lasts until its work is done.
void make_finite(LoadLine& line) {
  line.options.seconds = load_seconds_max;
  line.options.warmup_seconds = 0;
}

void add_keys(LoadLine& line, std::uint64_t count_max) {
  LoadOptions& options = line.options;
  add_value(line, "--keys", options.keys, "N", "keys: the prefix and a number from 1 to N")
      ->check(CLI::Range(std::uint64_t{1}, count_max));
  add_value(line, "--key-prefix", options.key_prefix, "TEXT", "what all keys begin with");
  add_value(line, "--key-digits", options.key_digits, "N", "pad the number with zeros to so many digits")
      ->check(CLI::Range(0, 100));
}

void add_value_bytes(LoadLine& line, std::size_t size_bytes) {
  line.options.value_bytes = size_bytes;
  add_value(line, "--value-bytes", line.options.value_bytes, "N", "size of each value")
      ->check(CLI::Range(0, 1'000'000));
}

// What runs beside writes, always over gRPC.
void add_watches_and_compaction(LoadLine& line) {
  WatchOptions& watch = line.options.watch;
  add_value(line, "--watchers", watch.watchers, "N",
            "watch streams on the prefix, each checked for every event; nobody else may write there")
      ->check(CLI::Range(0, 100'000));
  add_value(line, "--watch-connections", watch.connections, "N", "connections that they share")
      ->check(CLI::Range(1, 10'000));
  add_value(line, "--watch-lag", watch.lag_max, "N",
            "a closed loop pauses while so many of its writes have not reached every watcher")
      ->check(CLI::Range(1, 1'000'000));
  line.command->add_flag("--prev-kv", watch.wants_previous, "events hold the previous value too");
  line.command
      ->add_option("--compact-every", line.options.compaction_seconds,
                   "compact so often, up to the revision of the time before")
      ->check(CLI::Range(0.01, load_seconds_max))
      ->type_name("S");
}

void add_leases(LoadLine& line) {
  add_value(line, "--leases", line.options.leases, "N", "leases")->check(CLI::Range(1, 100'000'000));
  add_value(line, "--ttl", line.options.lease_ttl_seconds, "S", "what each is granted for")
      ->check(CLI::Range(1, 1'000'000'000));
}

void define_put(LoadLine& line) {
  add_protocol(line);
  add_pace(line);
  add_keys(line, keys_max);
  add_value_bytes(line, 256);
  CLI::Option* hex = line.command->add_flag("--hex-values", line.options.has_hex_values,
                                            "other hexadecimal text in each value; without it they differ in 12 bytes");
  line.command
      ->add_option(
          "--record", line.options.record_path,
          "keep every acknowledged write in FILE, for `check`; each key is then written once, below a prefix of its own")
      ->excludes(hex)
      ->type_name("FILE");
  add_watches_and_compaction(line);
  line.command->footer(put_footer);
}

void define_range(LoadLine& line) {
  add_protocol(line);
  add_pace(line);
  add_keys(line, keys_max);
  line.command->add_option("--consistency", line.options.operation, "l: linearizable reads; s: serializable ones")
      ->transform(CLI::Transformer(
          std::map<std::string, Operation>{{"l", Operation::range}, {"s", Operation::serializable_range}}))
      ->default_str("l")
      ->type_name("l|s");
  line.command->footer(range_footer);
}

void define_list(LoadLine& line) {
  add_pace(line);
  add_keys(line, keys_max);
  line.command->add_option("--page", line.options.page_keys, "so many keys from a random one on; without it, all")
      ->check(CLI::Range(std::uint64_t{1}, keys_max))
      ->type_name("N");
  line.command->add_flag("--keys-only", line.options.is_keys_only, "no values");
  line.command->footer(list_footer);
}

void define_update(LoadLine& line) {
  add_pace(line);
  add_keys(line, remembered_keys_max);
  add_value_bytes(line, 500);
  add_watches_and_compaction(line);
  line.command->footer(update_footer);
}

void define_fill(LoadLine& line) {
  make_finite(line);
  add_keys(line, remembered_keys_max);
  add_value_bytes(line, 256);
  line.command->footer(fill_footer);
}

void define_grant(LoadLine& line) {
  make_finite(line);
  add_leases(line);
  line.command->footer(grant_footer);
}

void define_renew(LoadLine& line) {
  add_pace(line);
  add_leases(line);
  line.command->footer(renew_footer);
}

void define_scan(LoadLine& line) {
  make_finite(line);
  add_keys(line, keys_max);
  line.options.page_keys = 10'000;
  add_value(line, "--page", line.options.page_keys, "N", "keys in each answer")
      ->check(CLI::Range(std::uint64_t{1}, keys_max));
  line.command->footer(scan_footer);
}

void add_nodes(LoadLine& line) {
  add_value(line, "--nodes", line.options.nodes, "N", "nodes of the Kubernetes cluster")
      ->check(CLI::Range(std::uint64_t{1}, fleet_nodes_max));
}

void define_fleet(LoadLine& line) {
  add_nodes(line);
  add_duration(line);
  line.options.compacts_once = true;
  line.command
      ->add_option("--compact-after", line.options.compaction_seconds,
                   "after this time, remove the history from before the load, in a physical compaction")
      ->check(CLI::Range(0.01, load_seconds_max))
      ->type_name("S");
  line.command->footer(fleet_footer);
}

void define_fleet_fill(LoadLine& line) {
  make_finite(line);
  add_nodes(line);
  line.command->footer("Over gRPC, with one transaction for each object. Exit codes are those of `fill`.");
}

}  // namespace

void add_endpoints(CLI::App& app, std::vector<std::string>& endpoints) {
  app.add_option("--endpoints", endpoints, "servers: names or addresses, with ports")
      ->required()
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("HOST:PORT,...");
}

LoadCommands::LoadCommands(CLI::App& app) {
  define_put(add(app, Operation::put, "put", "Writes for a while."));
  define_range(add(app, Operation::range, "range", "Reads for a while."));
  define_list(add(app, Operation::list, "list", "Reads a prefix, or pages of it, for a while."));
  define_update(add(app, Operation::update, "update", "Writes for a while, in transactions like those of Kubernetes."));
  define_fill(add(app, Operation::fill, "fill", "Writes each key once, in random order."));
  define_grant(add(app, Operation::grant, "grant", "Grants leases."));
  define_renew(add(app, Operation::renew, "renew", "Renews random leases for a while."));
  define_scan(add(app, Operation::scan, "scan", "Reads all keys once, in pages."));
  define_fleet(add(app, Operation::fleet, "fleet", "Writes and watches for a while as a Kubernetes cluster does."));
  define_fleet_fill(add(app, Operation::fleet_fill, "fleet-fill", "Creates the objects of that cluster."));
}

// With the options that all loads have.
LoadLine& LoadCommands::add(CLI::App& app, Operation operation, const char* name, const char* text) {
  LoadLine& line = lines_.emplace_back();
  LoadOptions& options = line.options;
  options.operation = operation;
  options.protocol = Protocol::grpc;
  options.value_bytes = 0;
  line.command = app.add_subcommand(name, text);
  add_endpoints(*line.command, options.endpoints);
  line.command->add_flag("--tls", line.uses_tls, "encrypt, and accept any certificate");
  CLI::Option* certificate =
      line.command->add_option("--cert", line.certificate_file, "encrypt, and show this certificate")
          ->type_name("FILE");
  certificate->needs(
      line.command->add_option("--key", line.key_file, "its key")->type_name("FILE")->needs(certificate));
  add_value(line, "--connections", options.connections, "N", "connections that carry requests")
      ->check(CLI::Range(1, 10'000));
  add_value(line, "--streams", options.streams, "N", "requests under way on each of them; more than one needs gRPC")
      ->check(CLI::Range(1, 10'000));
  add_value(line, "--timeout-ms", line.timeout_ms, "MS", "longest wait for one answer")->check(CLI::Range(1, 600'000));
  add_value(line, "--seed", options.seed, "N", "of the random keys and values");
  line.command
      ->add_option("--cpu-of", options.server_pids,
                   "count the CPU time of these processes, from the first request to the last answer")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->check(CLI::PositiveNumber)
      ->type_name("PID,...");
  line.command
      ->add_option("--json", line.json, "write the result to FILE; - for standard output, and nothing else there")
      ->type_name("FILE");
  line.command->add_flag("--quiet", line.is_quiet, "no line per second on standard error");
  return line;
}

LoadLine LoadCommands::parsed_line() const {
  const auto line = std::ranges::find_if(lines_, [](const LoadLine& one) { return one.command->parsed(); });
  WW_ASSERT(line != lines_.end());
  const LoadOptions& options = line->options;
  if (options.streams > 1 && options.protocol == Protocol::json) {
    throw std::runtime_error("--streams: more than one needs --protocol grpc");
  }
  if (options.streams * options.connections > under_way_max) {
    throw std::runtime_error("--streams: more than " + std::to_string(under_way_max) + " on all connections");
  }
  LoadLine parsed = *line;
  if (parsed.uses_tls || !parsed.certificate_file.empty()) {
    parsed.options.tls = make_tls_context(parsed.certificate_file, parsed.key_file);
  }
  if (options.operation == Operation::fleet) add_fleet_load(parsed.options);
  return parsed;
}

}  // namespace whitewater::bench
