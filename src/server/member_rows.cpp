#include "server/member_rows.hpp"

#include <algorithm>

#include "net/http/client.hpp"
#include "server/own_facts.hpp"
#include "server/parts.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration row_timeout = base::milliseconds(500);
constexpr std::size_t row_bytes_max = 64UL << 10;

net::Awaitable<void> ask_replicas(Parts* parts, std::optional<discovery::Replicas>* replicas) {
  *replicas = co_await parts->search->ask_replicas(row_timeout);
}

net::Awaitable<void> ask_row(Parts* parts, core::Member member, status::MemberRow* row) {
  row->id = member.id.value;
  row->name = parts->search->name_at(member.name);
  row->address = member.name;
  row->role = "unreachable";
  row->reason = "does not answer";
  const auto endpoints = co_await parts->peers->resolve(member);
  if (!endpoints || endpoints->empty()) {
    row->reason = "its name does not resolve";
    if (!endpoints) row->reason += ": " + endpoints.error().message();
    co_return;
  }
  net::HttpClientOptions options;
  options.connect_timeout = row_timeout;
  options.request_timeout = row_timeout;
  options.body_bytes_max = row_bytes_max;
  const net::PeerLink* link = parts->peers->link_to(member.id);
  if (!parts->gate->may_dial_plain() || (link != nullptr && link->is_encrypted()))
    options.tls = {{}, {}, parts->gate->tls()};
  for (const net::Endpoint& endpoint : *endpoints) {
    net::HttpClient client(parts->executor, endpoint, member.name, options);
    net::HttpCall question;
    question.method = "GET";
    question.target = status::own_row_target;
    const std::int64_t asked_ms = unix_ms_now();
    const auto reply = co_await client.call(std::move(question));
    auto told = reply && reply->status == 200 ? status::parse_member_table(reply->body) : std::nullopt;
    if (!reply) {
      row->reason = "does not answer: " + reply.error().message();
    } else if (!told || told->empty() || told->front().id != row->id) {
      row->reason = "another process answers at its address";
    } else {
      *row = std::move(told->front());
      // The member read its clock about halfway between question and answer.
      if (row->unix_ms != 0) row->clock_offset_ms = row->unix_ms - (asked_ms + (unix_ms_now() - asked_ms) / 2);
      co_return;
    }
  }
}

std::optional<std::uint32_t> first_ordinal(const Parts& parts, const std::optional<discovery::Replicas>& replicas) {
  if (replicas) return replicas->first_ordinal;
  if (parts.options.kubernetes_api.empty() || !discovery::ordinal_of(parts.options.name)) return std::nullopt;
  // The history, because the first pod's member may have been removed since. To Kubernetes that pod is still the first.
  return parts.member->membership.history().lowest_ordinal(discovery::stem_of(parts.options.name));
}

// What is known here about a member that may be silent.
void add_standing(const Parts& parts, const std::vector<status::MemberRow>& rows,
                  const std::optional<discovery::Replicas>& replicas, status::MemberRow& row) {
  row.votes = parts.member->replica.node().configuration().is_voter(base::NodeId(row.id));
  if (replicas) {
    const auto ordinal = discovery::ordinal_of(row.name);
    const bool is_sibling = discovery::stem_of(row.name) == discovery::stem_of(parts.options.name);
    row.is_scaled_in = ordinal && is_sibling && !replicas->has_place(*ordinal);
  }
  if (row.role != "unreachable") return;
  if (!row.votes) row.without_vote_since = parts.member->membership.history().without_vote_since(row.id);
  for (const status::MemberRow& other : rows) {
    if (other.role != "leader") continue;
    for (const status::FutureRemoval& removal : other.removals) {
      if (removal.id == row.id) row.removed_at = removal.unix_seconds;
    }
  }
}

}  // namespace

net::Awaitable<std::vector<status::MemberRow>> ask_all_rows(Parts* parts) {
  std::vector<core::Member> members;
  if (parts->member) members = parts->member->replica.node().configuration().members();
  if (members.empty()) co_return std::vector{row_of(facts_of(*parts))};
  std::vector<status::MemberRow> rows(members.size());
  net::TaskGroup questions(parts->executor);
  for (std::size_t i = 0; i < members.size(); ++i) {
    if (members[i].id == parts->node()) {
      rows[i] = row_of(facts_of(*parts));
    } else {
      questions.spawn(ask_row(parts, members[i], &rows[i]));
    }
  }
  std::optional<discovery::Replicas> replicas;
  if (parts->search->kubernetes() != nullptr) questions.spawn(ask_replicas(parts, &replicas));
  co_await questions.join();
  const auto first = first_ordinal(*parts, replicas);
  for (status::MemberRow& row : rows) {
    row.first_ordinal = first;
    add_standing(*parts, rows, replicas, row);
  }
  std::sort(rows.begin(), rows.end(),
            [](const status::MemberRow& a, const status::MemberRow& b) { return a.name < b.name; });
  co_return rows;
}

}  // namespace whitewater::server
