// The workloads of a large Kubernetes cluster: its objects, and the writes of its API servers. Pure.
// docs/large-clusters.md says where the sizes and the rates come from.
#pragma once

#include <array>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "load/update_workload.hpp"

namespace whitewater::bench {

inline constexpr std::uint64_t fleet_nodes_max = 1'000'000;

// Sets the rate of writes and the watchers for `options.nodes`.
void add_fleet_load(LoadOptions& options);

// Creates each object that does not exist yet.
[[nodiscard]] std::unique_ptr<Workload> make_fleet_fill(const LoadOptions& options);

// Grants the one lease that the events of a run share. The server chooses its ID.
class EventLease final : public Workload {
 public:
  [[nodiscard]] Method method() const override { return {"/etcdserverpb.Lease/LeaseGrant"}; }
  std::uint64_t ask(std::string& body) override;
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) override;
  void on_error(std::uint64_t /*ticket*/, std::string_view /*error*/) override { is_asked_ = false; }
  [[nodiscard]] bool can_ask() const override { return !is_asked_; }
  [[nodiscard]] bool is_finite() const override { return true; }
  [[nodiscard]] bool is_done() const override { return id_ != 0; }

  [[nodiscard]] std::int64_t id() const { return id_; }

 private:
  bool is_asked_ = false;
  std::int64_t id_ = 0;
};

// Updates random objects and creates events, each kind with its share of the writes.
class FleetWrites final : public Workload {
 public:
  // Returns the mod_revision of each key that the options describe.
  using ListRevisions = std::function<std::vector<std::int64_t>(const LoadOptions&)>;

  FleetWrites(const LoadOptions& options, std::int64_t event_lease, const ListRevisions& list_revisions);

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Txn"}; }
  std::uint64_t ask(std::string& body) override;
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) override;
  void on_error(std::uint64_t ticket, std::string_view error) override;

 private:
  [[nodiscard]] std::size_t draw_kind();

  base::Rng rng_;
  std::vector<Updates> updates_;  // one for each kind but the events
  std::int64_t event_lease_;
  KeySpace event_keys_;
  RandomValues event_values_;
  std::uint64_t event_count_ = 0;
};

}  // namespace whitewater::bench
