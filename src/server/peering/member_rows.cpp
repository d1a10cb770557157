#include "server/peering/member_rows.hpp"

#include <algorithm>

#include "server/peering/peering.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration row_timeout = base::milliseconds(500);
constexpr base::Duration kept_replicas_lifetime = base::seconds(30);
constexpr std::size_t row_bytes_max = 64UL << 10;

net::Awaitable<void> ask_replicas(Peering* peering, KeptBetweenQuestions* kept,
                                  std::optional<discovery::Replicas>* replicas) {
  if (kept != nullptr && kept->replicas_asked_at && net::now() - *kept->replicas_asked_at < kept_replicas_lifetime) {
    *replicas = kept->replicas;
    co_return;
  }
  *replicas = co_await peering->search->ask_replicas(row_timeout);
  if (kept == nullptr) co_return;
  kept->replicas = *replicas;
  kept->replicas_asked_at = net::now();
}

// Requests another member's status over `client`, and stores it in `row` for the table of members. On failure it sets
// `row->reason` and returns false.
net::Awaitable<bool> ask_by(net::HttpClient* client, bool wants_stats, status::MemberRow* row) {
  net::HttpCall question;
  question.method = "GET";
  question.target = status::own_row_target;
  if (wants_stats) question.headers.emplace_back(status::stats_field, "1");
  const std::int64_t asked_ms = unix_ms_now();
  const auto reply = co_await client->call(std::move(question));
  auto told = reply && reply->status == 200 ? status::parse_member_table(reply->body) : std::nullopt;
  if (!told || told->empty() || told->front().id != row->id) {
    row->reason = reply ? "another process answers at its address" : "does not answer: " + reply.error().message();
    co_return false;
  }
  *row = std::move(told->front());
  // To estimate the clock offset, assume that the member read its clock halfway between the request and the response.
  if (row->unix_ms != 0) row->clock_offset_ms = row->unix_ms - (asked_ms + (unix_ms_now() - asked_ms) / 2);
  co_return true;
}

net::HttpClientOptions client_options(const Peering& peering, base::NodeId member) {
  net::HttpClientOptions options;
  options.connect_timeout = row_timeout;
  options.request_timeout = row_timeout;
  options.body_bytes_max = row_bytes_max;
  const net::PeerLink* link = peering.peers->link_to(member);
  if (!peering.gate->may_dial_plain() || (link != nullptr && link->is_encrypted()))
    options.tls = {{}, {}, peering.gate->tls()};
  return options;
}

net::Awaitable<void> ask_row(Peering* peering, core::Member member, KeptConnection* kept, status::MemberRow* row) {
  row->id = member.id.value;
  const cluster::MemberAttributes* attributes = peering->member->attributes.table().find(member.id);
  row->name =
      attributes != nullptr && !attributes->name.empty() ? attributes->name : peering->search->name_at(member.name);
  row->address = member.name;
  row->role = status::MemberRole::unreachable;
  const net::HttpClientOptions options = client_options(*peering, member.id);
  const std::shared_ptr<const void> tls = options.tls ? peering->gate->tls() : nullptr;
  if (kept != nullptr) {
    const bool is_usable = kept->client && kept->client->is_connected() && kept->tls == tls;
    if (is_usable && co_await ask_by(kept->client.get(), true, row)) co_return;
    *kept = {};
  }
  const auto endpoints = co_await peering->peers->resolve(member);
  if (!endpoints || endpoints->empty()) {
    row->reason = "its name does not resolve";
    if (!endpoints) row->reason += ": " + endpoints.error().message();
    co_return;
  }
  for (const net::Endpoint& endpoint : *endpoints) {
    auto client = std::make_unique<net::HttpClient>(peering->context.executor, endpoint, member.name, options);
    if (!co_await ask_by(client.get(), kept != nullptr, row)) continue;
    if (kept != nullptr) *kept = {std::move(client), tls};
    co_return;
  }
}

std::optional<std::uint32_t> first_ordinal(const Peering& peering, const std::optional<discovery::Replicas>& replicas) {
  if (replicas) return replicas->first_ordinal;
  if (peering.context.options.kubernetes_api.empty() || !discovery::ordinal_of(peering.context.options.name))
    return std::nullopt;
  // Kubernetes has not reported the ordinal at which the StatefulSet's pods start. Assume the lowest ordinal that any
  // member has ever had. The current members would not do, because the member in the lowest pod may have been removed
  // from the cluster.
  return peering.member->membership.history().lowest_ordinal(discovery::stem_of(peering.context.options.name));
}

// Adds to `row` what this member knows about the other member, which may be unreachable: whether it votes, whether its
// pod was scaled in, and when it will be removed.
void add_standing(const Peering& peering, const std::vector<status::MemberRow>& rows,
                  const std::optional<discovery::Replicas>& replicas, status::MemberRow& row) {
  row.votes = peering.member->replica.node().configuration().is_voter(base::NodeId(row.id));
  if (replicas) {
    const auto ordinal = discovery::ordinal_of(row.name);
    const bool is_sibling = discovery::stem_of(row.name) == discovery::stem_of(peering.context.options.name);
    row.is_scaled_in = ordinal && is_sibling && !replicas->has_place(*ordinal);
  }
  if (row.role != status::MemberRole::unreachable) return;
  // A member that is too slow to answer the status request may still send its periodic health reports, so take its
  // symptom from those.
  row.symptom = peering.member->replica.fsm().sickness().symptom_of(base::NodeId(row.id));
  if (!row.votes) row.without_vote_since = peering.member->membership.history().without_vote_since(row.id);
  for (const status::MemberRow& other : rows) {
    if (other.role != status::MemberRole::leader) continue;
    for (const status::FutureRemoval& removal : other.removals) {
      if (removal.id == row.id) row.removed_at = removal.unix_seconds;
    }
  }
}

}  // namespace

net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Peering* peering, KeptBetweenQuestions* kept) {
  std::vector<core::Member> members;
  if (peering->member) members = peering->member->replica.node().configuration().members();
  if (members.empty()) co_return std::vector{peering->hooks.own_row()};
  if (kept != nullptr) {
    std::erase_if(kept->connections, [&](const auto& one) {
      return std::ranges::count(members, base::NodeId(one.first), &core::Member::id) == 0;
    });
  }
  std::vector<status::MemberRow> rows(members.size());
  net::TaskGroup questions(peering->context.executor);
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].id == peering->node()) {
      rows[i] = peering->hooks.own_row();
    } else {
      questions.spawn(
          ask_row(peering, members[i], kept != nullptr ? &kept->connections[members[i].id.value] : nullptr, &rows[i]));
    }
  }
  std::optional<discovery::Replicas> replicas;
  if (peering->search->kubernetes() != nullptr) questions.spawn(ask_replicas(peering, kept, &replicas));
  co_await questions.join();
  const auto first = first_ordinal(*peering, replicas);
  for (status::MemberRow& row : rows) {
    row.first_ordinal = first;
    add_standing(*peering, rows, replicas, row);
  }
  std::sort(rows.begin(), rows.end(),
            [](const status::MemberRow& a, const status::MemberRow& b) { return a.name < b.name; });
  co_return rows;
}

}  // namespace whitewater::server
