#include "standby/source/polls.hpp"

#include <algorithm>
#include <deque>

#include "api/proto/auth.pb.h"
#include "api/request.hpp"
#include "base/utf8.hpp"
#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

constexpr std::size_t lease_questions_at_once = 32;
constexpr std::size_t parsed_at_once_bytes = 16UL << 10;

template <class Response>
net::Awaitable<Answer<Response>> ask_for(Connection* connection, std::string_view method, const Message* request) {
  Response response;
  const auto asked = co_await connection->ask(method, request, &response);
  if (!asked) co_return asked.error();
  co_return response;
}

net::Awaitable<Answer<Sighting>> judged_sight(Link* link, Connection* connection, pb::StatusResponse* status) {
  const Expectation expected = link->context().expectation();
  auto sighting = co_await connection->sight(status, connection->soon());
  if (!sighting) co_return sighting;
  auto refused = judge_source(*sighting, expected);
  if (!refused) co_return sighting;
  connection->retire();
  co_return std::move(*refused);
}

pb::AlarmRequest corrupt_alarm(pb::AlarmRequest::AlarmAction action, std::uint64_t id) {
  pb::AlarmRequest request;
  request.set_action(action);
  request.set_memberid(id);
  request.set_alarm(pb::CORRUPT);
  return request;
}

// Adds the CORRUPT alarms of the standby's source cluster to `view`. Listing alarms costs an entry in etcd's log, so
// they are listed only if `status` mentions such an alarm.
net::Awaitable<Answer<void>> add_alarms(Connection* connection, const pb::StatusResponse* status, SourceView* view) {
  const auto is_corrupt = [](const std::string& error) { return error.find("CORRUPT") != std::string::npos; };
  if (std::ranges::none_of(status->errors(), is_corrupt)) co_return Answer<void>();
  const pb::AlarmRequest request = corrupt_alarm(pb::AlarmRequest::GET, 0);
  const auto list = co_await ask_for<pb::AlarmResponse>(connection, "/etcdserverpb.Maintenance/Alarm", &request);
  if (!list) co_return list.error();
  for (const pb::AlarmMember& alarm : list->alarms()) {
    if (alarm.alarm() == pb::CORRUPT) view->corrupt_alarms.push_back(alarm.memberid());
  }
  co_return Answer<void>();
}

// Stores the source cluster's compaction revision in `view`, if it is higher than `own`, the standby's compaction
// revision.
//
// etcd reveals its compaction revision only when it rejects a watch as compacted. An accepted watch would be expensive,
// because etcd would read its whole history. So the function first reads at revision `own`, and opens the watch only
// after a "compacted" error.
net::Awaitable<Answer<void>> add_compaction(Connection* connection, kv::Revision own, SourceView* view) {
  // `own` is this cluster's compaction revision. After a forced promotion, it can exceed the former source cluster's
  // current revision. The source then has no newer compaction to report, and a read at `own` would fail.
  if (own > view->sighting.revision) co_return Answer<void>();
  pb::RangeRequest range;
  range.set_key(std::string(1, '\0'));
  range.set_count_only(true);
  range.set_serializable(true);
  range.set_revision(std::max<kv::Revision>(own, 1));
  pb::RangeResponse nothing;
  const auto read = co_await connection->range(&range, &nothing, connection->soon());
  if (read) co_return Answer<void>();
  if (!says(read.error().status, api::Error::compacted)) co_return read.error();
  pb::WatchRequest watch;
  watch.mutable_create_request()->set_key(range.key());
  watch.mutable_create_request()->set_start_revision(1);
  const auto call = connection->open("/etcdserverpb.Watch/Watch", watch, Connection::Call::Form::stream);
  pb::WatchResponse response;
  for (const base::Instant deadline = connection->soon(); !response.canceled() && net::now() < deadline;) {
    if (auto told = co_await connection->read(call.get(), &response, deadline); !told) co_return told;
  }
  if (response.compact_revision() == 0) co_return connection->failure_of_watch(response.cancel_reason());
  view->compacted = response.compact_revision();
  co_return Answer<void>();
}

// Adds the leases of the standby's source cluster to `view`. etcd lists leases from the local memory of whichever
// member is asked, so the caller must first make a linearizable read on `connection` to bring that member up to date.
net::Awaitable<Answer<void>> add_leases(Link* link, Connection* connection, SourceView* view) {
  const auto call = connection->open("/etcdserverpb.Lease/LeaseLeases", pb::LeaseLeasesRequest());
  const auto bytes = co_await connection->read_last(call.get(), nullptr, connection->soon());
  if (!bytes) co_return bytes.error();
  const auto parse = [&] {
    pb::LeaseLeasesResponse list;
    if (!api::parse_message(*bytes, list)) return false;
    for (const pb::LeaseStatus& lease : list.leases()) view->leases.push_back(lease.id());
    std::ranges::sort(view->leases);
    view->revision = std::max(list.header().revision(), view->sighting.revision);
    return true;
  };
  const bool is_parsed = bytes->size() <= parsed_at_once_bytes ? parse() : co_await link->context().worker->run(parse);
  co_return is_parsed ? Answer<void>() : connection->malformed_answer();
}

net::Awaitable<Answer<void>> list_users(Connection* connection, SourceUsers* users) {
  const pb::AuthEmptyRequest all;
  const auto names = co_await ask_for<pb::AuthUserListResponse>(connection, "/etcdserverpb.Auth/UserList", &all);
  if (!names) co_return names.error();
  for (const std::string& name : names->users()) {
    pb::AuthUserGetRequest request;
    request.set_name(name);
    const auto user = co_await ask_for<pb::AuthUserGetResponse>(connection, "/etcdserverpb.Auth/UserGet", &request);
    if (user) users->roles_of_users[name].insert(user->roles().begin(), user->roles().end());
    if (!user && !says(user.error().status, api::Error::user_not_found)) co_return user.error();
  }
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> list_roles(Connection* connection, SourceUsers* users) {
  const pb::AuthEmptyRequest all;
  const auto names = co_await ask_for<pb::AuthRoleListResponse>(connection, "/etcdserverpb.Auth/RoleList", &all);
  if (!names) co_return names.error();
  for (const std::string& name : names->roles()) {
    pb::AuthRoleGetRequest request;
    request.set_role(name);
    const auto role = co_await ask_for<pb::AuthRoleGetResponse>(connection, "/etcdserverpb.Auth/RoleGet", &request);
    if (!role && says(role.error().status, api::Error::role_not_found)) continue;
    if (!role) co_return role.error();
    std::vector<kv::Permission>& permissions = users->permissions_of_roles[name];
    for (const pb::Permission& one : role->perm()) {
      permissions.push_back({static_cast<kv::Access>(one.permtype()), one.key(), one.range_end()});
    }
  }
  co_return Answer<void>();
}

// Adds the state of the source's users and roles to `view`. etcd 3.4 has no AuthStatus method, so only a login attempt
// reveals whether it has auth enabled.
net::Awaitable<Answer<void>> add_users(Link* link, Connection* connection, bool is_thorough, SourceView* view) {
  if (!view->version.starts_with("3.4.")) {
    const pb::AuthEmptyRequest request;
    const auto status = co_await ask_for<pb::AuthStatusResponse>(connection, "/etcdserverpb.Auth/AuthStatus", &request);
    if (!status) co_return status.error();
    view->users = {status->enabled(), status->authrevision()};
  } else if (is_thorough) {
    const auto token = co_await link->authenticate(connection);
    if (!token && !says(token.error().status, api::Error::authentication_failed)) co_return token.error();
    SourceUsers& users = view->users.emplace(SourceUsers{!token || token->has_value()});
    if (auto listed = co_await list_users(connection, &users); !listed) co_return listed;
    co_return co_await list_roles(connection, &users);
  }
  co_return Answer<void>();
}

net::Awaitable<Answer<SourceView>> view_of(Link* link, action::Look look, Connection* connection) {
  pb::StatusResponse status;
  const auto sighting = co_await judged_sight(link, connection, &status);
  if (!sighting) co_return sighting.error();
  SourceView view{*sighting, status.raftterm(), base::key_text(status.version().substr(0, 32))};
  Answer<void> added = co_await add_alarms(connection, &status, &view);
  if (added) added = co_await add_compaction(connection, look.compacted, &view);
  if (added) added = co_await add_leases(link, connection, &view);
  if (added) added = co_await add_users(link, connection, look.is_thorough, &view);
  if (!added) co_return added.error();
  co_return view;
}

// Returns whether the remote cluster refuses writes because of a CORRUPT alarm. It deletes an empty range, which
// changes nothing. Listing the alarms is not enough, because etcd 3.4 and 3.5 can list that alarm and still accept
// writes.
net::Awaitable<Answer<bool>> refuses_writes(Connection* connection) {
  pb::DeleteRangeRequest nothing;
  nothing.set_key("b");
  nothing.set_range_end("a");
  const auto written = co_await ask_for<pb::DeleteRangeResponse>(connection, "/etcdserverpb.KV/DeleteRange", &nothing);
  if (!written && !says(written.error().status, api::Error::corrupt_cluster)) co_return written.error();
  co_return !written;
}

// A standby that takes over from its source cluster makes the source read-only by raising a CORRUPT alarm there. This
// function checks whether the source still has that alarm. It uses the Status method, because the Alarm method would
// add an entry to the source's log.
net::Awaitable<Answer<FenceView>> fence_view_of(Link* link, action::LookAtFence look, Connection* connection) {
  pb::StatusResponse status;
  const auto sighting = co_await judged_sight(link, connection, &status);
  if (!sighting) co_return sighting.error();
  FenceView view{sighting->revision, status.raftterm()};
  view.is_fenced = std::ranges::any_of(status.errors(), [id = std::to_string(look.id)](const std::string& error) {
    return error.find("CORRUPT") != std::string::npos && error.find(id) != std::string::npos;
  });
  if (view.is_fenced && look.tries_write &&
      (status.version().starts_with("3.4.") || status.version().starts_with("3.5."))) {
    const auto refuses = co_await refuses_writes(connection);
    if (!refuses) co_return refuses.error();
    view.is_fenced = *refuses;
  }
  // A promoted standby keeps its former source cluster read-only with a CORRUPT alarm. If that alarm is missing, the
  // source accepts writes, and the caller must raise the alarm again quickly. So skip the listing of leases below,
  // which can take long.
  if (!view.is_fenced || !look.lists_leases) co_return view;
  SourceView listed;
  if (auto added = co_await add_leases(link, connection, &listed); !added) co_return added.error();
  view.leases = std::move(listed.leases);
  co_return view;
}

net::Awaitable<Answer<std::vector<kv::LeaseId>>> leases_of(Link* link, Connection* connection) {
  if (auto sighting = co_await judged_sight(link, connection, nullptr); !sighting) co_return sighting.error();
  SourceView view;
  if (auto added = co_await add_leases(link, connection, &view); !added) co_return added.error();
  co_return std::move(view.leases);
}

net::Awaitable<Answer<std::vector<LeaseTime>>> times_of(const std::vector<kv::LeaseId>* ids, Connection* connection) {
  std::vector<LeaseTime> times;
  std::deque<std::unique_ptr<Connection::Call>> calls;
  while (times.size() < ids->size()) {
    while (calls.size() < lease_questions_at_once && times.size() + calls.size() < ids->size()) {
      pb::LeaseTimeToLiveRequest request;
      request.set_id((*ids)[times.size() + calls.size()]);
      calls.push_back(connection->open("/etcdserverpb.Lease/LeaseTimeToLive", request));
    }
    pb::LeaseTimeToLiveResponse response;
    const auto told = co_await connection->read_last(calls.front().get(), &response, connection->soon());
    if (!told && !says(told.error().status, api::Error::lease_not_found)) co_return told.error();
    calls.pop_front();
    times.push_back({(*ids)[times.size()], std::clamp<std::int64_t>(response.grantedttl(), 0, kv::ttl_seconds_max),
                     response.ttl(), net::now(), response.header().raft_term()});
  }
  co_return times;
}

net::Awaitable<Answer<void>> change_alarm(pb::AlarmRequest::AlarmAction action, std::uint64_t id,
                                          Connection* connection) {
  const pb::AlarmRequest alarm = corrupt_alarm(action, id);
  const auto changed = co_await ask_for<pb::AlarmResponse>(connection, "/etcdserverpb.Maintenance/Alarm", &alarm);
  if (changed) co_return Answer<void>();
  Failure failure = changed.error();
  if (failure.status.code == api::GrpcCode::unimplemented)
    failure.text = "the source cannot be fenced; a Whitewater needs version 1.4.0 or later for that";
  co_return failure;
}

// Raises the CORRUPT alarm at the standby's source cluster, and checks that the source now refuses writes. If etcd
// lists the alarm but still accepts writes, the alarm is cleared and raised once more.
net::Awaitable<Answer<void>> fence(std::uint64_t id, Connection* connection) {
  for (const bool is_first : {true, false}) {
    Answer<void> changed =
        is_first ? Answer<void>() : co_await change_alarm(pb::AlarmRequest::DEACTIVATE, id, connection);
    if (changed) changed = co_await change_alarm(pb::AlarmRequest::ACTIVATE, id, connection);
    if (!changed) co_return changed;
    const auto refuses = co_await refuses_writes(connection);
    if (!refuses) co_return refuses.error();
    if (*refuses) co_return Answer<void>();
  }
  co_return Failure{Failure::Kind::refused,
                    "the source takes writes in spite of the alarm CORRUPT; restart its members"};
}

}  // namespace

net::Awaitable<Answer<kv::Revision>> ask_revision(Link* link) {
  const auto sighting = co_await link->use([link](Connection* at) { return judged_sight(link, at, nullptr); });
  if (!sighting) co_return sighting.error();
  co_return sighting->revision;
}

net::Awaitable<Answer<SourceView>> look_at_source(Link* link, action::Look look) {
  return link->use(std::bind_front(view_of, link, look));
}

net::Awaitable<Answer<FenceView>> look_at_fence(Link* link, action::LookAtFence look) {
  return link->use(std::bind_front(fence_view_of, link, look));
}

net::Awaitable<Answer<std::vector<kv::LeaseId>>> list_leases(Link* link) {
  return link->use(std::bind_front(leases_of, link));
}

net::Awaitable<Answer<std::vector<LeaseTime>>> ask_lease_times(Link* link, std::vector<kv::LeaseId> ids) {
  co_return co_await link->use(std::bind_front(times_of, &ids));
}

net::Awaitable<Answer<void>> raise_fence(Link* link, std::uint64_t id) { return link->use(std::bind_front(fence, id)); }

net::Awaitable<Answer<void>> lift_fence(Link* link, std::uint64_t id) {
  return link->use(std::bind_front(change_alarm, pb::AlarmRequest::DEACTIVATE, id));
}

}  // namespace whitewater::standby
