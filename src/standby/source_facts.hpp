// What a standby learns from its source through etcd's API, as plain values, and the verdict whether that is still the source.
// Pure.
#pragma once

#include <boost/system/result.hpp>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "api/errors.hpp"
#include "base/ids.hpp"
#include "base/time.hpp"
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

struct LeaseTime {
  kv::LeaseId id = 0;
  std::int64_t ttl_seconds = 0;  // 0: there is no such lease
  std::int64_t remaining_seconds = 0;
  base::Instant at{};
};

// The member id that the alarm of this attempt names. Lifting the fence of one attempt thereby leaves that of the next.
[[nodiscard]] std::uint64_t fence_id(base::ClusterId own_cluster, std::uint32_t attempt);
// Nothing for the alarm of anybody else.
[[nodiscard]] std::optional<std::uint32_t> attempt_of(base::ClusterId own_cluster, std::uint64_t alarm);
inline constexpr std::uint32_t attempts_max = (1U << 20) - 1;

}  // namespace whitewater::standby
