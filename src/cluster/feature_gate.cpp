#include "cluster/feature_gate.hpp"

#include "cluster/lease_questions.hpp"
#include "kv/command_codec.hpp"
#include "options/memory_budget.hpp"

namespace whitewater::cluster {

static_assert(kv::command_bytes_max == core::entry_payload_bytes_max);
static_assert(kv::ordinary_command_bytes_max == core::ordinary_payload_bytes_max);

bool FeatureGate::has_feature(base::NodeId member, base::Feature feature, std::size_t request_bytes) const {
  // Use the protocol version from the handshake to tell what a member supports. Its published attributes cannot show
  // that, because they survive a rollback to an older version.
  const bool knows_it = is_in_use(feature) || peers_.last_version_of(member) >= row_of(feature).protocol;
  if (feature != base::Feature::large_entries) return knows_it;
  // To handle a large log entry, a member needs a recent version and a max_request_bytes of at least `request_bytes`.
  // Its published limit can be relied on, because the member has checked it against its memory and log size at startup.
  const MemberAttributes* row = attributes_.table().find(member);
  if (row == nullptr) return is_in_use(feature);
  return !row->has_started() || (knows_it && row->request_bytes_max >= request_bytes);
}

std::string FeatureGate::members_lacking(base::Feature feature, std::size_t request_bytes) const {
  std::string names;
  for (const core::Member& member : replica_.node().configuration().members()) {
    if (member.id == replica_.node().id() || has_feature(member.id, feature, request_bytes)) continue;
    names += (names.empty() ? "" : ", ") + member.name;
  }
  return names;
}

net::Awaitable<LeaseAnswer> FeatureGate::enable(base::Feature feature, std::size_t request_bytes) {
  std::string missing = members_lacking(feature, request_bytes);
  if (!missing.empty())
    co_return LeaseAnswer{.refusal = base::Errc::unsupported_version, .missing = std::move(missing)};
  if (is_in_use(feature)) co_return LeaseAnswer{};
  // The coroutine does not suspend between the check of the members above and this proposal, so the membership cannot
  // change in between.
  const auto raised = co_await replica_.write(net::now(), kv::encode_command(kv::RaiseLevel{row_of(feature).level}));
  co_return LeaseAnswer{base::errc_of(raised.response.error())};
}

net::Awaitable<std::optional<api::Status>> FeatureGate::require(base::Feature feature, std::size_t request_bytes) {
  if (feature == base::Feature::large_entries) {
    // Once large log entries are enabled, the cluster cannot be rolled back to an earlier version. So enable them only
    // if the operator has raised max_request_bytes. This check is needed even for a request within the default limit,
    // because a log entry can be larger than the request that it comes from.
    const bool is_allowed = options_.max_request_bytes > options::ordinary_request_bytes_max;
    if (!is_allowed || request_bytes > options_.max_request_bytes)
      co_return api::to_status(api::Error::request_too_large);
    if (!is_in_use(feature)) {
      if (const auto barrier = co_await replica_.read_barrier(); !barrier) co_return api::to_status(barrier.error());
    }
    co_await attributes_.settle();
  } else if (is_in_use(feature)) {
    co_return std::nullopt;
  }
  // A feature may be enabled only if every member's version supports it. This member learns a peer's version only by
  // connecting to it, and may not have connected to all peers yet. The leader connects to every member, so it is asked
  // to enable leases and users. This member checks and enables the other features itself.
  const bool asks_leader = row_of(feature).level == kv::level_leases;
  const base::Duration limit = base::milliseconds(options_.request_timeout_ms);
  const LeaseAnswer answer =
      co_await (asks_leader ? leader_.ask_leader({LeaseStep::enable}, limit) : enable(feature, request_bytes));
  if (answer.refusal == base::Errc::unsupported_version) {
    // The error message names the members that lack the feature. A leader that is too old for the feature does not send
    // those names, so find them here.
    const std::string missing = answer.missing.empty() ? members_lacking(feature) : answer.missing;
    co_return api::Status{api::GrpcCode::failed_precondition,
                          std::string(row_of(feature).refusal) + "; still missing: " + missing};
  }
  if (answer.refusal != base::Errc{}) co_return api::to_status(answer.refusal);
  if (is_in_use(feature)) co_return std::nullopt;
  // The leader has already applied the new feature level. Wait until this member has applied it too.
  const auto barrier = co_await replica_.read_barrier();
  co_return barrier ? std::nullopt : std::optional(api::to_status(barrier.error()));
}

}  // namespace whitewater::cluster
