#include "standby/source_facts.hpp"

#include <fmt/format.h>

#include "kv/auth_table.hpp"

namespace whitewater::standby {

Expectation expectation_of(base::ClusterId own_cluster, const kv::Store& store) {
  const kv::StandbyState& state = store.standby();
  return {own_cluster, state.source, state.is_standby() ? store.current_revision() : state.revision,
          store.auth().is_enabled()};
}

Failure restored_source(const std::string& evidence) {
  return {
      Failure::Kind::restored,
      "the source was restored, or has lost writes: " + evidence +
          ". The standby keeps its data, which may be the only copy of those writes. To serve it, stop the source "
          "for good, because it gets no fence, and run `whitewater standby promote --force`. To follow again, start "
          "a new standby beside this one"};
}

Failure own_cluster_as_source() {
  return {Failure::Kind::foreign, "wrong endpoint: source_endpoints leads to this cluster itself"};
}

// The cluster id alone cannot reveal a restore, because a restored etcd gets the same id if its members keep their
// addresses. So the revision and the Raft index are checked too.
std::optional<Failure> judge_source(const Sighting& seen, const Expectation& expected) {
  if (seen.cluster == expected.own_cluster.value) return own_cluster_as_source();
  const kv::SourceMark& mark = expected.mark;
  if (mark.cluster == 0) return std::nullopt;
  if (seen.cluster != mark.cluster) {
    return Failure{Failure::Kind::foreign,
                   fmt::format("wrong endpoint, or the source was restored: cluster {:x} answers, and this standby "
                               "follows {:x}. Correct source_endpoints; a restored source needs a new standby",
                               seen.cluster, mark.cluster)};
  }
  if (seen.revision < expected.revision) {
    return restored_source(
        fmt::format("it is at revision {}, and the standby has {}", seen.revision, expected.revision));
  }
  const auto revisions = static_cast<std::uint64_t>(std::max<kv::Revision>(seen.revision - mark.revision, 0));
  if (seen.index && *seen.index < mark.index + revisions) {
    return restored_source(fmt::format("its Raft log is at index {} with revision {}, after index {} with revision {}",
                                       *seen.index, seen.revision, mark.index, mark.revision));
  }
  return std::nullopt;
}

std::uint64_t fence_id(base::ClusterId own_cluster, std::uint32_t attempt) {
  return (own_cluster.value & ~std::uint64_t{attempts_max}) | attempt;
}

std::optional<std::uint32_t> attempt_of(base::ClusterId own_cluster, std::uint64_t alarm) {
  const auto attempt = static_cast<std::uint32_t>(alarm & attempts_max);
  return alarm == fence_id(own_cluster, attempt) ? std::optional(attempt) : std::nullopt;
}

std::string describe_alarm(std::uint64_t alarm) {
  if (kv::looks_like_fence(alarm)) {
    return fmt::format(
        "the source has the fence {:x} of another standby. If that one was promoted, the source's data is old: follow "
        "or restore the promoted cluster instead",
        alarm);
  }
  return fmt::format(
      "the source has the alarm CORRUPT for its member {:x}, so its keys may be wrong. Mend the source first", alarm);
}

}  // namespace whitewater::standby
