#include "load/fleet_workloads.hpp"

#include <numeric>
#include <string>

#include "load/requests.hpp"

namespace whitewater::bench {
namespace {

struct FleetKind {
  const char* prefix;
  std::uint64_t objects_per_node;
  std::size_t value_bytes;
  double writes_per_node;  // in a second
};

constexpr std::array<FleetKind, 4> fleet_kinds{{{"/registry/leases/", 1, 500, 0.1},
                                                {"/registry/minions/", 1, 10'000, 0.0033},
                                                {"/registry/pods/", 9, 10'000, 0.025},
                                                {"/registry/events/", 0, 800, 0.025}}};
constexpr std::size_t event_kind = 3;
constexpr std::size_t api_server_count = 3;
constexpr std::int64_t event_ttl_seconds = 3600;

constexpr double all_writes_per_node() {
  return std::accumulate(fleet_kinds.begin(), fleet_kinds.end(), 0.0,
                         [](double sum, const FleetKind& kind) { return sum + kind.writes_per_node; });
}

// The options that describe the keys and the values of one kind.
LoadOptions options_of_kind(LoadOptions options, std::size_t kind) {
  options.key_prefix = fleet_kinds.at(kind).prefix;
  options.key_digits = 8;
  options.keys = options.nodes * fleet_kinds.at(kind).objects_per_node;
  options.value_bytes = fleet_kinds.at(kind).value_bytes;
  options.seed = options.seed * fleet_kinds.size() + kind;
  return options;
}

RandomValues values_of(const LoadOptions& kind) { return RandomValues::like_pods(kind.value_bytes, kind.seed); }

// The events of each run have a folder of their own, so that all of them are new.
LoadOptions options_of_events(const LoadOptions& options) {
  LoadOptions events = options_of_kind(options, event_kind);
  events.key_prefix += "run-" + std::to_string(options.seed) + "/";
  return events;
}

class FleetFill final : public FiniteWorkload {
 public:
  FleetFill(const LoadOptions& options, std::uint64_t object_count) : FiniteWorkload(object_count) {
    for (std::size_t kind = 0; kind < event_kind; ++kind) {
      const LoadOptions own = options_of_kind(options, kind);
      kinds_.push_back({KeySpace(own), values_of(own)});
    }
  }

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Txn"}; }

 private:
  struct Objects {
    KeySpace keys;
    RandomValues values;
  };

  void append_task(std::string& body, std::uint64_t task) override {
    // The objects are created in no order of their keys, as they lie in a store after many updates. A step that is a
    // prime larger than their count reaches each of them once.
    constexpr std::uint64_t step = 2'654'435'761;
    auto kind = kinds_.begin();
    for (; task >= kind->keys.count(); ++kind) task -= kind->keys.count();
    append_update(body, kind->keys.name_of(task * step % kind->keys.count()), 0, kind->values.draw());
  }

  std::vector<Objects> kinds_;
};

}  // namespace

void add_fleet_load(LoadOptions& options) {
  options.rate = all_writes_per_node() * static_cast<double>(options.nodes);
  for (const FleetKind& kind : fleet_kinds) options.watch.prefixes.emplace_back(kind.prefix);
  options.watch.watchers = options.watch.connections = api_server_count * fleet_kinds.size();
  options.watch.wants_previous = true;
}

std::unique_ptr<Workload> make_fleet_fill(const LoadOptions& options) {
  std::uint64_t object_count = 0;
  for (const FleetKind& kind : fleet_kinds) object_count += options.nodes * kind.objects_per_node;
  return std::make_unique<FleetFill>(options, object_count);
}

std::uint64_t EventLease::ask(std::string& body) {
  is_asked_ = true;
  append_grant(body, 0, event_ttl_seconds);
  return 0;
}

Verdict EventLease::on_acknowledged(std::uint64_t /*ticket*/, std::string_view body) {
  id_ = integer_in(body, wire::lease_id);
  return {};
}

FleetWrites::FleetWrites(const LoadOptions& options, std::int64_t event_lease, const ListRevisions& list_revisions)
    : rng_(options.seed),
      event_lease_(event_lease),
      event_keys_(options_of_events(options)),
      event_values_(values_of(options_of_events(options))) {
  for (std::size_t kind = 0; kind < event_kind; ++kind) {
    const LoadOptions own = options_of_kind(options, kind);
    updates_.emplace_back(own, list_revisions(own), values_of(own));
  }
}

// If each object of the drawn kind has an update under way, the write creates an event instead.
std::size_t FleetWrites::draw_kind() {
  constexpr std::uint64_t points = 1'000'000;
  double point = all_writes_per_node() * static_cast<double>(rng_.next() % points) / points;
  for (std::size_t kind = 0; kind < event_kind; ++kind) {
    point -= fleet_kinds.at(kind).writes_per_node;
    if (point < 0) return updates_[kind].can_ask() ? kind : event_kind;
  }
  return event_kind;
}

// A ticket holds the kind, and the ticket of that kind's updates.
std::uint64_t FleetWrites::ask(std::string& body) {
  const std::size_t kind = draw_kind();
  if (kind != event_kind) return updates_[kind].ask(body) * fleet_kinds.size() + kind;
  append_update(body, event_keys_.name_of(event_count_++), 0, event_values_.draw(), event_lease_);
  return event_kind;
}

Verdict FleetWrites::on_acknowledged(std::uint64_t ticket, std::string_view body) {
  const std::size_t kind = ticket % fleet_kinds.size();
  Verdict verdict{.is_missed = true};
  if (kind != event_kind) {
    verdict = updates_[kind].on_acknowledged(ticket / fleet_kinds.size(), body);
  } else if (integer_in(body, wire::txn_succeeded) != 0) {
    verdict = {.written_revision = revision_in(Protocol::grpc, body)};
  }
  verdict.watched_prefix = kind;
  return verdict;
}

void FleetWrites::on_error(std::uint64_t ticket, std::string_view error) {
  const std::size_t kind = ticket % fleet_kinds.size();
  if (kind != event_kind) updates_[kind].on_error(ticket / fleet_kinds.size(), error);
}

}  // namespace whitewater::bench
