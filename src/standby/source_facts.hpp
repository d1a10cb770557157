// Plain values for what a standby learns from its source through etcd's API, and the check that the cluster which
// answers is still that source. The code does no I/O.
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
    unreachable,  // The source has not acted on the request.
    unknown,      // The source may or may not have acted on the request.
    refused,      // The source has refused the request with `status`.
    foreign,      // A cluster other than the source has answered.
    restored,     // The source's history differs from the standby's.
    local,        // The standby has a problem of its own, or the outcome of its proposal is unknown.
    out_of_step,  // The standby's store has refused a command, because its state has changed meanwhile.
  };
  Kind kind = Kind::unreachable;
  std::string text;  // A message for the operator, with the cause and the next step. It never contains a key.
  api::Status status{};
  // For `unreachable`: true if the source's name does not resolve or nothing listens at its address, as opposed to a
  // timeout.
  bool is_absent = false;
  bool wants_login = false;  // True if the source refused the request because the auth token is missing or has expired.
};
// Returns whether `status` is the given etcd error. It compares the messages, because several of etcd's errors share a
// gRPC code.
[[nodiscard]] inline bool says(const api::Status& status, api::Error error) {
  return status.message == api::error_row(error).message;
}

template <class T>
using Answer = boost::system::result<T, Failure>;

// What one linearizable read reveals about the source.
struct Sighting {
  std::uint64_t cluster = 0;
  kv::Revision revision = 0;
  // The Raft commit index that the same member reported after the read, if it is known.
  std::optional<std::uint64_t> index{};
};

// What the standby knew about its source before it sent a request. judge_source() checks the response against it.
struct Expectation {
  base::ClusterId own_cluster;
  // The source's cluster id, Raft index and revision at the last snapshot load. It is zero before the first load.
  kv::SourceMark mark;
  kv::Revision revision = 0;
  bool has_auth = false;
};
[[nodiscard]] Expectation expectation_of(base::ClusterId own_cluster, const kv::Store& store);
[[nodiscard]] std::optional<Failure> judge_source(const Sighting& seen, const Expectation& expected);
[[nodiscard]] Failure own_cluster_as_source();
// Returns the failure for a source that was restored or has lost writes. `evidence` is a clause that is inserted into
// the message.
[[nodiscard]] Failure restored_source(const std::string& evidence);

// The source's users and roles as far as etcd's API shows them, that is, without passwords.
struct SourceUsers {
  bool is_enabled = false;
  // The source's auth revision. etcd 3.4 does not report it, so the two maps below are filled instead.
  std::optional<std::uint64_t> revision{};
  std::map<std::string, std::set<std::string, std::less<>>> roles_of_users{};
  std::map<std::string, std::vector<kv::Permission>> permissions_of_roles{};
  bool operator==(const SourceUsers&) const = default;
};

// The results of one poll of the source. The fields are in the order in which they are requested.
struct SourceView {
  Sighting sighting;
  std::uint64_t term = 0;
  std::string version{};
  std::vector<std::uint64_t> corrupt_alarms{};  // The member ids of the source's CORRUPT alarms.
  // The source's compaction revision, or -1 if the source has not compacted further than the standby.
  kv::Revision compacted = -1;
  std::vector<kv::LeaseId> leases{};  // The ids of the source's leases, in ascending order.
  kv::Revision revision = 0;          // The source's revision when the leases were listed.
  std::optional<SourceUsers> users{};
};

// What a promoted standby sees when it checks the fence of its source.
struct FenceView {
  kv::Revision revision = 0;
  std::uint64_t term = 0;
  bool is_fenced = false;
  // The ids of the source's leases in ascending order, if they were listed.
  std::optional<std::vector<kv::LeaseId>> leases{};
};

struct LeaseTime {
  kv::LeaseId id = 0;
  std::int64_t ttl_seconds = 0;  // The granted TTL, or 0 if the source has no such lease.
  // The remaining time, rounded towards zero. A fenced etcd reports a negative time for a lease that has expired.
  std::int64_t remaining_seconds = 0;
  base::Instant at{};
  std::uint64_t term = 0;
};

// What one member of the standby finds when it tries to reach every address of the source.
struct Reach {
  bool can_follow = false;
  std::vector<std::string> answering{};  // The addresses at which the source answers, whether or not it has a leader.
  // The addresses that neither answer nor refuse the connection. The source may be running there.
  std::vector<std::string> silent{};
  // Whether this member knows the source's member list, and so has also tried the members that source_endpoints omits.
  bool knows_members = false;
  // False if this member has no source_endpoints. Such a member sends no Reach to the others, so this field is not
  // encoded.
  bool can_ask = true;
};
struct MemberReach {
  base::NodeId id;
  std::string name;
  std::optional<Reach> reach;  // What the member found, or nullopt if it did not respond.
};
// What every member of the standby found when it tried to reach the source. The leader's own result comes first.
using Survey = std::vector<MemberReach>;

// The counters from the /metrics page of one member of the source.
struct SourceMetrics {
  std::uint64_t member = 0;
  std::uint64_t ranges = 0;
  std::uint64_t alarm_calls = 0;
  std::uint64_t watchers = 0;
};
struct Scrape {
  std::vector<SourceMetrics> members{};
  std::vector<std::string> missing{};  // The names of the source's members whose metrics could not be read.
  // Whether the standby reaches the source through grpc-proxy, which makes reads and watches of its own.
  bool is_behind_proxy = false;
  // Whether the Range counters include the standby's own reads. See Connection::range().
  bool counts_own_reads = false;
};

// The result of comparing the source's members with each other, and the source's limits with the standby's. Every
// string is a sentence for the operator.
struct Audit {
  std::vector<std::string> differences{};
  std::vector<std::string> lower_limits{};
  std::vector<std::string> caveats{};
};

// Returns the member id under which the given promotion attempt raises its CORRUPT alarm (the fence). Each attempt has
// its own id, so lifting the fence of one attempt leaves that of the next in place.
[[nodiscard]] std::uint64_t fence_id(base::ClusterId own_cluster, std::uint32_t attempt);
// Returns the promotion attempt whose fence has the member id `alarm`, or nullopt if this standby did not raise the
// alarm.
[[nodiscard]] std::optional<std::uint32_t> attempt_of(base::ClusterId own_cluster, std::uint64_t alarm);
inline constexpr std::uint32_t attempts_max = kv::fence_attempt_mask;
// Returns a message that describes a CORRUPT alarm which this standby did not raise, and tells the operator what to do.
[[nodiscard]] std::string describe_alarm(std::uint64_t alarm);

}  // namespace whitewater::standby
