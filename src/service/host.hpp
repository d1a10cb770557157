// What the services need: the replica, and the process around it. The interfaces are implemented by runtime and server,
// and by the tests, which have no sockets.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "api/errors.hpp"
#include "api/response_header.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"
#include "base/symptom.hpp"
#include "core/node.hpp"
#include "kv/store.hpp"
#include "net/reactor.hpp"
#include "repair/report.hpp"
#include "replica/pending.hpp"
#include "service/space_alarm.hpp"
#include "service/standby.hpp"
#include "service/waiter.hpp"

namespace whitewater::service {

class Guard;

struct WriteOutcome {
  base::Result<kv::CommandResponse> response;
  replica::StageTimes times;
  base::Instant applied;
  std::shared_ptr<kv::Txn> unread{};  // see kv::Applied
};

// Why a write has failed, or why its outcome is not known.
[[nodiscard]] std::optional<api::Status> refusal_in(const WriteOutcome& outcome);

class ReplicaAccess {
 public:
  virtual ~ReplicaAccess() = default;

  // In these two a client's request may wait for its turn; see Waiter::flow.
  // A write, through the log of a majority. `accepted` is when the client's request was read.
  virtual void begin_write(base::Instant accepted, std::string command, Waiter<WriteOutcome>& waiter) = 0;
  // Ends when the store may be read linearizably.
  virtual void begin_read_barrier(Waiter<base::Result<void>>& waiter) = 0;
  // The same two for a coroutine.
  net::Awaitable<WriteOutcome> write(base::Instant accepted, std::string command, base::Flow flow = {});
  net::Awaitable<base::Result<void>> read_barrier(base::Flow flow = {});
  // Ends the waiting reads that their clients will repeat at another member, with Errc::cancelled.
  virtual void turn_reads_away() = 0;
  // A change of who is a member; returns when it is committed and applied here, or refused.
  virtual net::Awaitable<base::Result<void>> change(core::ConfigurationChange change) = 0;
  // Returns when a compaction up to `revision` has removed its records here, or after `limit`.
  virtual net::Awaitable<void> physical_compaction(kv::Revision revision, base::Duration limit) = 0;
  // Returns when the file system has got back the space of all that is compacted. False: the volume is too full for it.
  virtual net::Awaitable<bool> defragment() = 0;

  // Hands leadership to this voter; true when it leads within `limit`.
  virtual net::Awaitable<bool> move_leadership(base::NodeId target, base::Duration limit) = 0;

  [[nodiscard]] virtual const core::Node& node() const = 0;
  // Another object after a snapshot was installed: ask for it anew after each wait.
  [[nodiscard]] virtual const kv::Store& store() const = 0;
  // Since this process began, or since the last repair, the store has once been as far as a leader.
  [[nodiscard]] virtual bool has_caught_up() const = 0;
  // The store is damaged, or a repaired one is not yet as far as the damaged one was. No client may be told anything of it,
  // and its users and roles prove nothing: after a start it is an empty stand-in.
  [[nodiscard]] virtual bool is_store_damaged() const = 0;
  // Other members hold another history than this one, and this one cannot go on without them.
  [[nodiscard]] bool is_diverged() const {
    return node().has_forks() && (!has_caught_up() || !node().may_have_majority());
  }
  // This member is alone, and damage has stopped its store's writes.
  [[nodiscard]] virtual bool is_read_only() const = 0;
  // The volume is almost full, the store has grown to its quota, or its index to its share of the memory: what needs more
  // space is refused, what gives some back is not.
  [[nodiscard]] virtual bool is_space_used_up() const = 0;
  [[nodiscard]] virtual base::Symptom symptom() const = 0;
  // The other members that answer and have no symptom.
  [[nodiscard]] virtual std::size_t healthy_peers() const = 0;
  // What the store may take.
  [[nodiscard]] virtual std::uint64_t quota_bytes() const = 0;
  // The next to expire first, as this member counts.
  [[nodiscard]] virtual std::vector<kv::LeaseId> leases_by_expiry() const = 0;
};

struct Member {
  std::uint64_t id = 0;
  std::string name;  // empty: added but never started
  std::vector<std::string> peer_urls;
  std::vector<std::string> client_urls;
  bool is_learner = false;
};

// As MemberAddRequest.
struct Invitation {
  std::vector<std::string> peer_urls;
  bool is_learner = false;
  bool must_run = false;
};

class Host {
 public:
  virtual ~Host() = default;

  // Null until this process belongs to a cluster; from then on always the same.
  [[nodiscard]] virtual ReplicaAccess* replica() = 0;
  // There is none yet, but this process is a member whose start needs only moments more.
  [[nodiscard]] virtual bool is_restarting() const = 0;
  // Returns when is_restarting() has ended, or after the request time-out.
  virtual net::Awaitable<void> await_restart() = 0;
  // Why there is none, for an operator.
  [[nodiscard]] virtual std::string reason_without_replica() = 0;
  [[nodiscard]] virtual Guard& guard() = 0;
  [[nodiscard]] virtual SpaceAlarm& space_alarm() = 0;
  // The wall clock, by which tokens expire.
  [[nodiscard]] virtual std::int64_t unix_seconds() const = 0;
  // False where the options ask for etcd's strict check of a change of members, and too few voters have been connected
  // for a while. `leaver` is zero for an addition.
  [[nodiscard]] virtual bool is_steady_for_change(base::NodeId leaver) = 0;
  [[nodiscard]] virtual base::ClusterId cluster() const = 0;
  [[nodiscard]] virtual base::NodeId node() const = 0;
  // The members of the configuration. A client URL without a scheme takes both TLS and plain text.
  virtual net::Awaitable<std::vector<Member>> members() = 0;
  // Asks the process at this address to join, and waits until it is in the configuration: its node id. Where no process
  // answers, a learner keeps the place for one that starts later, unless it `must_run`.
  virtual net::Awaitable<base::Result<base::NodeId>> invite(std::string address, Invitation request) = 0;
  // `address` is that of the first URL. not_found: this member has started, and tells its address itself.
  virtual net::Awaitable<base::Result<void>> update_member(base::NodeId id, std::string address,
                                                           std::vector<std::string> peer_urls) = 0;
  // Takes a member out of the configuration, once it has served its clients if that is done within `limit`; zero: the
  // caller states none.
  virtual net::Awaitable<base::Result<void>> remove(base::NodeId leaver, base::Duration limit) = 0;
  // Returns once the cluster uses the feature. Refused with the names of the members that lack it. Each command of more than
  // kv::ordinary_command_bytes_max needs large_entries, with the size of its request.
  virtual net::Awaitable<std::optional<api::Status>> require(base::Feature feature, std::size_t request_bytes = 0) = 0;
  // Null while this cluster takes its own writes. Ask for it anew after each wait.
  [[nodiscard]] virtual Standby* standby() = 0;
  // What the leader has counted. not_found: there is no such lease any more.
  virtual net::Awaitable<base::Result<std::int64_t>> remaining_seconds(kv::LeaseId lease) = 0;
  // A renewal that does not wait for this member's store: the TTL of each lease, 0 where there is none.
  virtual net::Awaitable<base::Result<std::vector<std::int64_t>>> renew_at_leader(std::vector<kv::LeaseId> leases) = 0;
  // Not ready any more, and not the leader: true when that was done within `limit`.
  virtual net::Awaitable<bool> drain(base::Duration limit) = 0;
  [[nodiscard]] virtual repair::Condition condition() const = 0;
  // Asks every member, this one included. With `begins`, each first begins a scrub and a comparison at full speed.
  virtual net::Awaitable<std::vector<repair::MemberReport>> check(bool begins) = 0;
  // Auth was on when the store was last whole. A damaged store cannot tell.
  [[nodiscard]] virtual bool was_guarded() const = 0;
  // Another cluster under the same service stays, and this member's cluster has to go.
  [[nodiscard]] virtual bool is_outranked() const = 0;
  // See status::sends_clients_away().
  [[nodiscard]] virtual bool sends_clients_away() const = 0;
  // Says for the operator how this member is damaged, outranked or diverged; empty if it is none of these. It names no key.
  [[nodiscard]] virtual std::string trouble() const = 0;
  // Before the store is given to a backup: begins to compare it with other members, unless that has just been done.
  virtual void begin_proof() = 0;
  // When that has ended. False: this store is damaged, differs or is disputed. True also if no other member could answer.
  virtual net::Awaitable<bool> await_proof() = 0;
};

// The header of an answer that is given now.
[[nodiscard]] api::ResponseHeader make_header(Host& host);
// The header of the answer to a write. It has the revision of that write's own apply: the store may have applied later
// writes before the caller runs again.
[[nodiscard]] api::ResponseHeader make_header(Host& host, kv::Revision applied_at);
// For a write while ReplicaAccess::is_space_used_up().
[[nodiscard]] api::Status refuse_without_space(Host& host);
// As in Standby, for any cluster.
net::Awaitable<std::optional<api::Status>> catch_up_with_source(Host* host);
net::Awaitable<Standby::FromSource<kv::CommandResponse>> forward_to_source(Host* host, const kv::Command* command,
                                                                           base::Flow flow);

}  // namespace whitewater::service
