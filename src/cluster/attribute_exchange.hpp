// AttributeExchange keeps the AttributeTable, which holds the members' names and URLs, in sync across the cluster. It
// exchanges the table with a member whenever the link to that member comes up or the table changes. It also stores the
// table in the data directory. The server owns it once this process belongs to a cluster, and it runs on the replica's
// thread.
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

// Returns the member attributes that the previous run of this process stored in the data directory.
[[nodiscard]] std::vector<MemberAttributes> stored_attributes(const runtime::Identity& identity);
// Returns the node id that the stored attributes list for the member `name`, or zero if they list none. This recovers
// the id of a data directory that has lost its identity.
[[nodiscard]] base::NodeId stored_id(const std::string& data_dir, base::ClusterId cluster, std::string_view name);

class AttributeExchange {
 public:
  // All reference arguments must outlive this object.
  AttributeExchange(net::Executor executor, const MemberAttributes& own, const runtime::Identity& identity,
                    runtime::ReplicaLoop& replica, runtime::Peers& peers, rpc::Client& rpc);

  // Exchanges and stores the attribute table until the coroutine is cancelled.
  net::Awaitable<void> run();
  // Handles an rpc::attributes request, in which a peer sends the members' names and URLs as it knows them. Merges them
  // into table(), and replies with the names and URLs that this member knows.
  net::Awaitable<std::string> answer(rpc::Request request);
  // Stores and distributes the attributes that an operator has set for a member, which need not be in the configuration
  // yet. It then waits for the other members as settle() does.
  net::Awaitable<void> publish(MemberAttributes row);
  // Waits until is_settled() is true, but for at most one second.
  net::Awaitable<void> settle();
  // Returns true if this member has sent its current table of member names and URLs to every connected member. A member
  // is ignored if the last attempt to send it the table failed.
  [[nodiscard]] bool is_settled() const;
  [[nodiscard]] const AttributeTable& table() const { return table_; }
  // Returns the file in which this member stores the members' names and URLs, with its expected content, for the scrub
  // to verify. Returns an empty list until the file has been written, during a write, and after a failed write.
  [[nodiscard]] std::vector<runtime::SmallFile> files() const;

 private:
  // Identifies a connection to a peer, and a version of this member's table of member names and URLs. The table is sent
  // to that peer again when either has changed.
  struct Stamp {
    base::Instant connected_at;
    std::uint64_t generation = 0;
    bool operator==(const Stamp&) const = default;
  };
  struct Partner {
    Stamp swapped;
    bool is_busy = false;
    bool is_silent = false;  // True if the last exchange with this peer failed. settle() does not wait for such a peer.
  };
  net::Awaitable<void> look();
  net::Awaitable<void> swap_with(core::Member member, Stamp stamp);
  [[nodiscard]] std::optional<Stamp> due_with(base::NodeId member) const;
  [[nodiscard]] std::string message() const;
  void merge(const std::vector<MemberAttributes>& told);
  // Merges the member names and URLs in `told` into `table_`. If that changes anything, this coroutine waits until the
  // table has been written to disk, but for at most one second.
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
  // The members whose name and URLs an operator has just set through publish(), each with a deadline. Until its
  // deadline, a member's row is sent to peers even if that member is not in the Raft configuration yet.
  std::map<base::NodeId, base::Instant> publishing_;
  std::map<base::NodeId, Partner> partners_;
  net::TaskGroup tasks_;
};

}  // namespace whitewater::cluster
