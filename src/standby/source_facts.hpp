// A standby cluster replicates another cluster, its source, through etcd's API. This file defines the structs that hold
// what the standby learns about the source. It also checks that a response still comes from that same cluster. The code
// does no I/O.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/errors.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "kv/fence_id.hpp"
#include "kv/store.hpp"

namespace whitewater::standby {

struct Failure {
  enum class Kind : std::uint8_t {
    // The standby's source cluster was unavailable, and has certainly not executed the request.
    unreachable,
    // The standby's source cluster may or may not have executed the request.
    unknown,
    // The standby's source cluster has rejected the request with the error in `Failure::status`.
    refused,
    // The response came from a different cluster than the one that this standby replicates.
    foreign,
    // The standby's source cluster was restored from a backup or has lost writes, so its history differs from the
    // standby's.
    restored,
    // The fault is in this standby and not in the cluster that it replicates. For example, an entry that it proposed to
    // its own Raft log may not have committed.
    local,
    // The standby's state changed while the operation was in progress, so the operation no longer applies. For example,
    // a proposed log entry no longer fits the standby's store. This is not reported to the operator.
    out_of_step,
  };
  Kind kind = Kind::unreachable;
  std::string text;  // A message for the operator, with the cause and the next step. It never contains a key.
  api::Status status{};
  // For the kind `unreachable`: true if the host name of the standby's source cluster does not resolve, or if nothing
  // listens at its address. It is false after a timeout.
  bool is_absent = false;
  // True if the standby's source cluster rejected the request because the auth token is missing or has expired.
  bool wants_login = false;
};
// Returns whether `status` is the given etcd error. It compares the messages, because several of etcd's errors share a
// gRPC code.
[[nodiscard]] inline bool says(const api::Status& status, api::Error error) {
  return status.message == api::error_row(error).message;
}

template <class T>
using Answer = boost::system::result<T, Failure>;

// What one linearizable read reveals about the source cluster that this standby replicates.
struct Sighting {
  std::uint64_t cluster = 0;
  kv::Revision revision = 0;
  // The Raft commit index of the standby's source cluster, or nullopt if it is unknown. The standby reads `revision`
  // first, and then requests this index from the same member.
  std::optional<std::uint64_t> index{};
};

// What a standby expects of its source cluster, recorded before a request is sent. judge_source() checks the response
// against these values.
struct Expectation {
  base::ClusterId own_cluster;
  // Identifies the last full snapshot that this standby loaded from its source cluster, by cluster id, Raft index and
  // revision. All three are zero before the first load.
  kv::SourceMark mark;
  kv::Revision revision = 0;
  bool has_auth = false;
};
[[nodiscard]] Expectation expectation_of(base::ClusterId own_cluster, const kv::Store& store);
[[nodiscard]] std::optional<Failure> judge_source(const Sighting& seen, const Expectation& expected);
[[nodiscard]] Failure own_cluster_as_source();
// Returns the Failure to report when the cluster that this standby replicates was restored from a backup or has lost
// writes. `evidence` says how that was detected, and is inserted into the message.
[[nodiscard]] Failure restored_source(const std::string& evidence);

// The users and roles of the source cluster that this standby replicates. Passwords are missing, because etcd's API
// does not return them.
struct SourceUsers {
  bool is_enabled = false;
  // The auth revision of the standby's source cluster. etcd 3.4 does not report it, so changes are then detected from
  // `roles_of_users` and `permissions_of_roles` instead.
  std::optional<std::uint64_t> revision{};
  std::map<std::string, std::set<std::string, std::less<>>> roles_of_users{};
  std::map<std::string, std::vector<kv::Permission>> permissions_of_roles{};
  bool operator==(const SourceUsers&) const = default;
};

// The results of one periodic poll of the source cluster that this standby replicates. The fields are in the order in
// which they are requested.
struct SourceView {
  Sighting sighting;
  std::uint64_t term = 0;
  std::string version{};
  // The member ids for which the standby's source cluster has a CORRUPT alarm.
  std::vector<std::uint64_t> corrupt_alarms{};
  // The compaction revision of the standby's source cluster, or -1 if the source has not compacted further than the
  // standby.
  kv::Revision compacted = -1;
  // The ids of the leases in the standby's source cluster, in ascending order.
  std::vector<kv::LeaseId> leases{};
  // The revision of the standby's source cluster at the time when `leases` was listed.
  kv::Revision revision = 0;
  std::optional<SourceUsers> users{};
};

// The result of a promoted standby's poll of its former source cluster. The poll checks that the source still has the
// CORRUPT alarm that blocks its writes (the "fence").
struct FenceView {
  kv::Revision revision = 0;
  std::uint64_t term = 0;
  bool is_fenced = false;
  // The ids of the leases in the cluster that this standby took over from, in ascending order. It is nullopt if the
  // leases were not listed.
  std::optional<std::vector<kv::LeaseId>> leases{};
};

struct LeaseTime {
  kv::LeaseId id = 0;
  // The granted TTL, or 0 if the standby's source cluster has no lease with this id.
  std::int64_t ttl_seconds = 0;
  // The remaining time, rounded towards zero. It is negative if the lease has expired but etcd cannot revoke it,
  // because a CORRUPT alarm blocks writes.
  std::int64_t remaining_seconds = 0;
  base::Instant at{};
  std::uint64_t term = 0;
};

// The result of one standby member's attempt to connect to every address of the standby's source cluster.
struct Reach {
  bool can_follow = false;
  // The addresses at which the standby's source cluster responds, whether or not it has a leader.
  std::vector<std::string> answering{};
  // The addresses that neither respond nor refuse the connection. A member of the standby's source cluster may still be
  // running there.
  std::vector<std::string> silent{};
  // True if this standby member knows the member list of its source cluster. In that case the connection attempts
  // covered every member of the source. Otherwise they covered only the option source_endpoints.
  bool knows_members = false;
  // False if this standby member has no address of its source cluster, because the option source_endpoints is empty.
  // The field is not serialized, because a member sends this struct to its peers only if the option is set.
  bool can_ask = true;
};
struct MemberReach {
  base::NodeId id;
  std::string name;
  // The result of this standby member's attempt to connect to the standby's source cluster, or nullopt if the member
  // has not reported a result.
  std::optional<Reach> reach;
};
// For each member of a standby, whether it can reach the standby's source cluster. The leader comes first.
using Survey = std::vector<MemberReach>;

// The counters from the /metrics page of one member of the source cluster that this standby replicates.
struct SourceMetrics {
  std::uint64_t member = 0;
  std::uint64_t ranges = 0;
  std::uint64_t alarm_calls = 0;
  std::uint64_t watchers = 0;
};
struct Scrape {
  std::vector<SourceMetrics> members{};
  // The names of the members of the standby's source cluster whose metrics could not be read.
  std::vector<std::string> missing{};
  // True if the standby reaches its source cluster through etcd's grpc-proxy. The proxy makes reads and watches of its
  // own, which look like client activity in the source's metrics.
  bool is_behind_proxy = false;
  // True if the standby's own Range requests are counted in the metrics of its source cluster, like those of any other
  // client. Normally they are not (see Connection::range()).
  bool counts_own_reads = false;
};

// The result of two checks of the source cluster that this standby replicates: whether its members hold the same data,
// and whether any of its limits is higher than the standby's. Every string is a sentence for the operator.
struct Audit {
  std::vector<std::string> differences{};
  std::vector<std::string> lower_limits{};
  std::vector<std::string> caveats{};
};

// Returns the id of a fence, the CORRUPT alarm with which a standby blocks writes at its source cluster during a
// promotion. The id goes into the alarm's member id field. Each promotion attempt has its own id, so clearing the alarm
// of one attempt leaves that of the next in place.
[[nodiscard]] std::uint64_t fence_id(base::ClusterId own_cluster, std::uint32_t attempt);
// The inverse of fence_id(). `alarm` is the member id in a CORRUPT alarm of the standby's source cluster. The standby
// raises such an alarm in each attempt to take over. Returns the number of that attempt, or nullopt if this standby did
// not raise the alarm.
[[nodiscard]] std::optional<std::uint32_t> attempt_of(base::ClusterId own_cluster, std::uint64_t alarm);
inline constexpr std::uint32_t attempts_max = kv::fence_attempt_mask;
// Returns a message that describes a CORRUPT alarm which this standby did not raise, and tells the operator what to do.
[[nodiscard]] std::string describe_alarm(std::uint64_t alarm);

}  // namespace whitewater::standby
