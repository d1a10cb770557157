#include "standby/source/polls.hpp"

#include <algorithm>
#include <deque>

#include "api/proto/auth.pb.h"
#include "base/text.hpp"
#include "kv/leases.hpp"

namespace whitewater::standby {
namespace {

namespace pb = ::etcdserverpb;

constexpr std::size_t lease_questions_at_once = 32;

base::Instant soon() { return net::now() + source_patience; }

template <class Response>
net::Awaitable<Answer<Response>> ask_for(Connection* connection, std::string_view method, const Message* request) {
  Response response;
  const auto asked = co_await connection->ask(method, request, &response, soon());
  if (!asked) co_return asked.error();
  co_return response;
}

net::Awaitable<Answer<Sighting>> judged_sight(Link* link, Connection* connection, pb::StatusResponse* status) {
  const Expectation expected = link->context().expectation();
  auto sighting = co_await connection->sight(status, soon());
  if (!sighting) co_return sighting;
  if (auto refused = judge_source(*sighting, expected)) co_return std::move(*refused);
  co_return sighting;
}

pb::AlarmRequest corrupt_alarm(pb::AlarmRequest::AlarmAction action, std::uint64_t id) {
  pb::AlarmRequest request;
  request.set_action(action);
  request.set_memberid(id);
  request.set_alarm(pb::CORRUPT);
  return request;
}

// Listing them takes an entry of etcd's log, so it is done only if the status names one.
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

// Only a refused watch tells the compacted revision. One that is not refused would make etcd read its whole history, so a
// read finds out first whether it will be.
net::Awaitable<Answer<void>> add_compaction(Connection* connection, kv::Revision own, SourceView* view) {
  if (own > view->sighting.revision) co_return Answer<void>();  // after a forced promotion
  pb::RangeRequest range;
  range.set_key(std::string(1, '\0'));
  range.set_count_only(true);
  range.set_serializable(true);
  range.set_revision(std::max<kv::Revision>(own, 1));
  const auto read = co_await ask_for<pb::RangeResponse>(connection, "/etcdserverpb.KV/Range", &range);
  if (read) co_return Answer<void>();
  if (!says(read.error().status, api::Error::compacted)) co_return read.error();
  pb::WatchRequest watch;
  watch.mutable_create_request()->set_key(range.key());
  watch.mutable_create_request()->set_start_revision(1);
  const auto call = connection->open("/etcdserverpb.Watch/Watch", watch);
  pb::WatchResponse response;
  for (const base::Instant deadline = soon(); !response.canceled() && net::now() < deadline;) {
    if (auto told = co_await connection->read(call.get(), &response, deadline); !told) co_return told;
  }
  view->compacted = response.compact_revision() > 0 ? response.compact_revision() : -1;
  co_return Answer<void>();
}

// etcd answers from the memory of the member, which the read before has brought up to date.
net::Awaitable<Answer<void>> add_leases(Connection* connection, SourceView* view) {
  const pb::LeaseLeasesRequest request;
  const auto list = co_await ask_for<pb::LeaseLeasesResponse>(connection, "/etcdserverpb.Lease/LeaseLeases", &request);
  if (!list) co_return list.error();
  for (const pb::LeaseStatus& lease : list->leases()) view->leases.push_back(lease.id());
  view->revision = std::max(list->header().revision(), view->sighting.revision);
  co_return Answer<void>();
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

// etcd 3.4 has no AuthStatus. Only a login tells whether auth is enabled there.
net::Awaitable<Answer<void>> add_users(Link* link, Connection* connection, bool is_thorough, SourceView* view) {
  if (!view->version.starts_with("3.4.")) {
    const pb::AuthEmptyRequest request;
    const auto status = co_await ask_for<pb::AuthStatusResponse>(connection, "/etcdserverpb.Auth/AuthStatus", &request);
    if (!status) co_return status.error();
    view->users = {status->enabled(), status->authrevision()};
  } else if (is_thorough) {
    const auto token = co_await log_in(connection, &link->context().source);
    if (!token && !says(token.error().status, api::Error::authentication_failed)) co_return token.error();
    SourceUsers& users = view->users.emplace(SourceUsers{!token || token->has_value()});
    if (auto listed = co_await list_users(connection, &users); !listed) co_return listed;
    co_return co_await list_roles(connection, &users);
  }
  co_return Answer<void>();
}

}  // namespace

net::Awaitable<Answer<kv::Revision>> ask_revision(Link* link) {
  const Connected connection = co_await link->connect(soon());
  if (!connection) co_return connection.error();
  const auto sighting = co_await judged_sight(link, connection->get(), nullptr);
  if (!sighting) co_return sighting.error();
  co_return sighting->revision;
}

net::Awaitable<Answer<SourceView>> look_at_source(Link* link, errand::Look look) {
  const Connected connected = co_await link->connect(soon());
  if (!connected) co_return connected.error();
  Connection* connection = connected->get();
  pb::StatusResponse status;
  const auto sighting = co_await judged_sight(link, connection, &status);
  if (!sighting) co_return sighting.error();
  SourceView view{*sighting, status.raftterm(), base::key_text(status.version().substr(0, 32))};
  Answer<void> added = co_await add_alarms(connection, &status, &view);
  if (added) added = co_await add_compaction(connection, look.compacted, &view);
  if (added) added = co_await add_leases(connection, &view);
  if (added) added = co_await add_users(link, connection, look.is_thorough, &view);
  if (!added) co_return added.error();
  std::ranges::sort(view.leases);
  co_return view;
}

net::Awaitable<Answer<std::vector<kv::LeaseId>>> list_leases(Link* link) {
  const Connected connection = co_await link->connect(soon());
  if (!connection) co_return connection.error();
  if (auto sighting = co_await judged_sight(link, connection->get(), nullptr); !sighting) co_return sighting.error();
  SourceView view;
  if (auto added = co_await add_leases(connection->get(), &view); !added) co_return added.error();
  co_return std::move(view.leases);
}

net::Awaitable<Answer<std::vector<LeaseTime>>> ask_lease_times(Link* link, std::vector<kv::LeaseId> ids) {
  const Connected connection = co_await link->connect(soon());
  if (!connection) co_return connection.error();
  std::vector<LeaseTime> times;
  std::deque<std::unique_ptr<Connection::Call>> calls;
  while (times.size() < ids.size()) {
    while (calls.size() < lease_questions_at_once && times.size() + calls.size() < ids.size()) {
      pb::LeaseTimeToLiveRequest request;
      request.set_id(ids[times.size() + calls.size()]);
      calls.push_back((*connection)->open("/etcdserverpb.Lease/LeaseTimeToLive", request));
    }
    pb::LeaseTimeToLiveResponse response;
    const auto told = co_await (*connection)->read_last(calls.front().get(), &response, soon());
    if (!told && !says(told.error().status, api::Error::lease_not_found)) co_return told.error();
    calls.pop_front();
    times.push_back({ids[times.size()], std::clamp<std::int64_t>(response.grantedttl(), 0, kv::ttl_seconds_max),
                     std::max<std::int64_t>(response.ttl(), 0), net::now()});
  }
  co_return times;
}

// etcd 3.4 and 3.5 can list the alarm and take writes all the same, so a write has to prove the fence. It changes nothing.
net::Awaitable<Answer<void>> raise_fence(Link* link, std::uint64_t id) {
  const pb::AlarmRequest alarm = corrupt_alarm(pb::AlarmRequest::ACTIVATE, id);
  pb::AlarmResponse raised;
  if (auto asked = co_await link->ask("/etcdserverpb.Maintenance/Alarm", &alarm, &raised, soon()); !asked) {
    Failure failure = asked.error();
    if (failure.status.code == api::GrpcCode::unimplemented)
      failure.text = "the source cannot be fenced; a Whitewater needs version 1.4.0 or later for that";
    co_return failure;
  }
  pb::DeleteRangeRequest nothing;
  nothing.set_key("b");
  nothing.set_range_end("a");
  pb::DeleteRangeResponse deleted;
  const auto written = co_await link->ask("/etcdserverpb.KV/DeleteRange", &nothing, &deleted, soon());
  if (written) {
    co_return Failure{Failure::Kind::refused,
                      "the source takes writes in spite of the alarm CORRUPT; run `etcdctl alarm disarm` there"};
  }
  if (!says(written.error().status, api::Error::corrupt_cluster)) co_return written;
  co_return Answer<void>();
}

net::Awaitable<Answer<void>> lift_fence(Link* link, std::uint64_t id) {
  const pb::AlarmRequest alarm = corrupt_alarm(pb::AlarmRequest::DEACTIVATE, id);
  pb::AlarmResponse lifted;
  co_return co_await link->ask("/etcdserverpb.Maintenance/Alarm", &alarm, &lifted, soon());
}

}  // namespace whitewater::standby
