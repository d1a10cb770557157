// AttributeExchange: the loop around AttributeTable. Swaps the table with a member whenever the link to it comes up or
// the table changes, and keeps it in the data directory. Owned by the server once this process belongs to a cluster;
// the replica's thread.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "cluster/member_attributes.hpp"
#include "net/event.hpp"
#include "net/worker_thread.hpp"
#include "rpc/client.hpp"
#include "runtime/identity.hpp"
#include "runtime/peers.hpp"
#include "runtime/replica_loop.hpp"

namespace whitewater::cluster {

// As the last run left them.
[[nodiscard]] std::vector<MemberAttributes> stored_attributes(const runtime::Identity& identity);
// For a directory that has lost its identity: the id under which the attributes know this name, or zero.
[[nodiscard]] base::NodeId stored_id(const std::string& data_dir, base::ClusterId cluster, std::string_view name);

class AttributeExchange {
 public:
  // All references outlive it.
  AttributeExchange(net::Executor executor, const MemberAttributes& own, const runtime::Identity& identity,
                    runtime::ReplicaLoop& replica, runtime::Peers& peers, rpc::Client& rpc);

  // Ends only by cancellation.
  net::Awaitable<void> run();
  // The handler of rpc::attributes.
  net::Awaitable<std::string> answer(rpc::Request request);
  // What an operator has said of a member, which need not be in the configuration yet. Returns as settle() does.
  net::Awaitable<void> publish(MemberAttributes row);
  // Returns when is_settled(), or after a second.
  net::Awaitable<void> settle();
  // Every connected member has been asked since the last change.
  [[nodiscard]] bool is_settled() const;
  [[nodiscard]] const AttributeTable& table() const { return table_; }
  // The table's file, as this run has last written it.
  [[nodiscard]] std::vector<runtime::SmallFile> files() const;

 private:
  // A swap is due when either part has changed.
  struct Stamp {
    base::Instant connected_at;
    std::uint64_t generation = 0;
    bool operator==(const Stamp&) const = default;
  };
  struct Partner {
    Stamp swapped;
    bool is_busy = false;
    bool is_silent = false;  // at the last try; nobody waits for it
  };
  net::Awaitable<void> look();
  net::Awaitable<void> swap_with(core::Member member, Stamp stamp);
  [[nodiscard]] std::optional<Stamp> due_with(base::NodeId member) const;
  [[nodiscard]] std::string message() const;
  void merge(const std::vector<MemberAttributes>& told);
  // Merges the rows in `told` into the attribute table. If the table changes, this coroutine waits until the attributes file has been
  // written, but for at most one second.
  net::Awaitable<void> merge_durably(std::vector<MemberAttributes> told);
  net::Awaitable<void> keep_stored();

  const runtime::Identity& identity_;
  runtime::ReplicaLoop& replica_;
  runtime::Peers& peers_;
  rpc::Client& rpc_;
  AttributeTable table_;
  std::uint64_t generation_ = 1;
  std::uint64_t stored_generation_ = 0;
  std::string stored_bytes_;
  net::Event has_changed_;
  net::WorkerThread writer_{"attributes"};
  std::map<base::NodeId, base::Instant> publishing_;  // sent until then, even if they are in no configuration
  std::map<base::NodeId, Partner> partners_;
  net::TaskGroup tasks_;
};

}  // namespace whitewater::cluster
