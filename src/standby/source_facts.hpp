// What a standby learns from its source through etcd's API, as plain values, and the verdict whether that is still the source.
// Pure.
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
    unreachable,  // the source has done nothing with the request
    unknown,      // it may have
    refused,      // by the source, with `status`
    foreign,      // another cluster answers
    restored,     // the source has another history than the standby
    local,        // the standby cannot go on by itself, or the outcome of its proposal is unknown
    out_of_step,  // the standby's store has refused a step, because its state has changed meanwhile
  };
  Kind kind = Kind::unreachable;
  std::string text;  // for the operator: the cause, and the next step. It names no key
  api::Status status{};
  bool is_absent = false;    // unreachable, and not by silence: its name is unknown, or nothing listens there
  bool wants_login = false;  // refused, because a token is missing or has expired
};
// Several of etcd's errors share a code, so only the text tells them apart.
[[nodiscard]] inline bool says(const api::Status& status, api::Error error) {
  return status.message == api::error_row(error).message;
}

template <class T>
using Answer = boost::system::result<T, Failure>;

// Of a linearizable read.
struct Sighting {
  std::uint64_t cluster = 0;
  kv::Revision revision = 0;
  std::optional<std::uint64_t> index{};  // committed at the same member, after that read
};

// What the standby knew before it asked.
struct Expectation {
  base::ClusterId own_cluster;
  kv::SourceMark mark;  // zero before the first load
  kv::Revision revision = 0;
  bool has_auth = false;
};
[[nodiscard]] Expectation expectation_of(base::ClusterId own_cluster, const kv::Store& store);
[[nodiscard]] std::optional<Failure> judge_source(const Sighting& seen, const Expectation& expected);
[[nodiscard]] Failure own_cluster_as_source();
// `evidence` is a clause.
[[nodiscard]] Failure restored_source(const std::string& evidence);

// Users and roles as far as the API shows them: without passwords.
struct SourceUsers {
  bool is_enabled = false;
  std::optional<std::uint64_t> revision{};  // etcd 3.4 does not tell it, and is asked for these two instead
  std::map<std::string, std::set<std::string, std::less<>>> roles_of_users{};
  std::map<std::string, std::vector<kv::Permission>> permissions_of_roles{};
  bool operator==(const SourceUsers&) const = default;
};

// The answers of one poll, in this order.
struct SourceView {
  Sighting sighting;
  std::uint64_t term = 0;
  std::string version{};
  std::vector<std::uint64_t> corrupt_alarms{};  // by the ids that they name
  kv::Revision compacted = -1;                  // -1: no further than the standby
  std::vector<kv::LeaseId> leases{};            // ascending
  kv::Revision revision = 0;                    // when they were listed
  std::optional<SourceUsers> users{};
};

// What a promoted cluster sees of its source.
struct FenceView {
  kv::Revision revision = 0;
  std::uint64_t term = 0;
  bool is_fenced = false;
  std::optional<std::vector<kv::LeaseId>> leases{};  // ascending
};

struct LeaseTime {
  kv::LeaseId id = 0;
  std::int64_t ttl_seconds = 0;        // 0: there is no such lease
  std::int64_t remaining_seconds = 0;  // rounded towards zero; below it, a fenced etcd's lease has run out
  base::Instant at{};
  std::uint64_t term = 0;
};

// What one member of the standby finds when it tries every address of the source.
struct Reach {
  bool can_follow = false;
  std::vector<std::string> answering{};  // addresses at which the source answers, with or without a leader
  std::vector<std::string> silent{};     // at which it may be
  bool knows_members = false;            // of the source, and has tried those too that source_endpoints leaves out
  // False: it has no source_endpoints. Such a member tells the others nothing, so this field is never sent.
  bool can_ask = true;
};
struct MemberReach {
  base::NodeId id;
  std::string name;
  std::optional<Reach> reach;  // nothing: that member has not told
};
// The leader's own comes first.
using Survey = std::vector<MemberReach>;

// Of one member of the source.
struct SourceMetrics {
  std::uint64_t member = 0;
  std::uint64_t ranges = 0;
  std::uint64_t alarm_calls = 0;
  std::uint64_t watchers = 0;
};
struct Scrape {
  std::vector<SourceMetrics> members{};
  std::vector<std::string> missing{};  // the other members, by name
  bool is_behind_proxy = false;        // which reads and watches itself
  bool counts_own_reads = false;       // see Connection::range
};

// The source's members beside each other, and its limits beside the standby's. All are sentences.
struct Audit {
  std::vector<std::string> differences{};
  std::vector<std::string> lower_limits{};
  std::vector<std::string> caveats{};
};

// The member id that the alarm of this attempt names. Lifting the fence of one attempt thereby leaves that of the next.
[[nodiscard]] std::uint64_t fence_id(base::ClusterId own_cluster, std::uint32_t attempt);
// Nothing for the alarm of anybody else.
[[nodiscard]] std::optional<std::uint32_t> attempt_of(base::ClusterId own_cluster, std::uint64_t alarm);
inline constexpr std::uint32_t attempts_max = kv::fence_attempt_mask;
// Of an alarm that is not this standby's, with the next step.
[[nodiscard]] std::string describe_alarm(std::uint64_t alarm);

}  // namespace whitewater::standby
