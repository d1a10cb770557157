#include "service/turns.hpp"

#include <fmt/format.h>

#include <utility>

namespace whitewater::service {
namespace {

constexpr std::int64_t lone_lease_seconds = 60;

// 0: the key is not there.
kv::Compare is_created_at(std::string key, kv::Revision revision) {
  kv::Compare compare;
  compare.target = kv::CompareTarget::create;
  compare.key = std::move(key);
  compare.number = revision;
  return compare;
}

const api::Status session_expired{api::GrpcCode::unknown, "mutex: session is expired"};

}  // namespace

// Deletes the key of a client that goes, or is refused, before it has the turn.
class Turns::Leaver {
 public:
  Leaver(Turns& turns, std::string key, Caller caller)
      : turns_(turns), key_(std::move(key)), caller_(std::move(caller)) {}
  ~Leaver() {
    if (!has_turn) turns_.tasks_.spawn(turns_.delete_key(std::move(key_), std::move(caller_)));
  }
  Leaver(const Leaver&) = delete;
  Leaver& operator=(const Leaver&) = delete;

  bool has_turn = false;

 private:
  Turns& turns_;
  std::string key_;
  Caller caller_;
};

kv::RangeRequest Turns::all(const std::string& name) {
  kv::RangeRequest request;
  request.key = name + '/';
  request.range_end = name + static_cast<char>('/' + 1);
  return request;
}

net::Awaitable<Answer<Turn>> Turns::wait(std::string name, kv::LeaseId lease, std::optional<std::string> value,
                                         CallContext* context) {
  if (lease == 0) {
    pb::LeaseGrantRequest request;
    request.set_ttl(lone_lease_seconds);
    const auto granted = co_await leases_.grant(std::move(request), context);
    if (!granted) co_return granted.error();
    lease = granted->response.id();
  }
  bool is_new = false;
  Answer<Turn> entered = co_await enter(&name, lease, std::move(value), &is_new, context);
  context->clock.logged.reset();  // the wait for a turn is no stage of a write
  if (!entered) co_return entered;
  const Turn turn = entered->response;
  Leaver leaver(*this, turn.key, context->caller);
  // The client may go during the first read. A key that was there before may hold the lock, and has to stay then.
  leaver.has_turn = !is_new;
  auto older = co_await read_older(&name, turn.revision, context);
  leaver.has_turn = older && older->response.kvs.empty();
  if (leaver.has_turn) co_return entered;
  while (older && !older->response.kvs.empty()) {
    const StreamEnd waited =
        co_await wait_deleted(std::move(older->response.kvs.front().key), older->response.header_revision, context);
    if (!waited) co_return waited.error();
    older = co_await read_older(&name, turn.revision, context);
  }
  if (!older) co_return older.error();
  // The lease may have ended while its owner waited.
  kv::RangeRequest request;
  request.key = turn.key;
  const auto own = co_await kv_.range(std::move(request), context);
  if (!own) co_return own.error();
  const auto& found = own->response.kvs;
  if (found.empty() || found.front().create_revision != turn.revision) co_return session_expired;
  leaver.has_turn = true;
  entered->header.revision = own->response.header_revision;
  co_return entered;
}

net::Awaitable<Answer<Turn>> Turns::enter(const std::string* name, kv::LeaseId lease, std::optional<std::string> value,
                                          bool* is_new, CallContext* context) {
  Turn turn{.key = fmt::format("{}/{:x}", *name, lease), .lease = lease};
  kv::TxnRequest txn;
  txn.compare.push_back(is_created_at(turn.key, 0));
  kv::PutRequest put;
  put.key = turn.key;
  put.value = value.value_or("");
  put.lease = lease;
  txn.success.push_back({std::move(put)});
  kv::RangeRequest range;
  range.key = turn.key;
  txn.failure.push_back({std::move(range)});
  const auto answer = co_await kv_.txn(std::move(txn), context);
  if (!answer) co_return answer.error();
  Reply<Turn> reply{answer->header, {}};
  turn.revision = answer->response.header_revision;
  *is_new = answer->response.succeeded;
  if (!*is_new) {
    const auto& existing = std::get<kv::RangeResponse>(answer->response.responses.front().op).kvs.front();
    turn.revision = existing.create_revision;
    if (value && existing.value != *value) {
      const auto changed = co_await set_value(turn, std::move(*value), context);
      if (!changed) co_return changed.error();
      if (!changed->response) co_return session_expired;
    }
  }
  reply.response = std::move(turn);
  co_return reply;
}

// The key that was created last before `revision`. This member has applied the entry of that revision, so its own store
// shows every older key that is left.
net::Awaitable<Answer<kv::RangeResponse>> Turns::read_older(const std::string* name, kv::Revision revision,
                                                            CallContext* context) {
  kv::RangeRequest request = all(*name);
  request.max_create_revision = revision - 1;
  request.sort_order = kv::SortOrder::descend;
  request.sort_target = kv::SortTarget::create;
  request.limit = 1;
  request.keys_only = request.serializable = true;
  co_return co_await kv_.range(std::move(request), context);
}

void Turns::end_waits() {
  is_ending_ = true;
  for (LocalWatch* wait : waits_) wait->end();
}

net::Awaitable<StreamEnd> Turns::wait_deleted(std::string key, kv::Revision seen_at, CallContext* context) {
  api::WatchCreateRequest request;
  request.key = std::move(key);
  request.start_revision = seen_at + 1;
  request.no_put = true;
  const auto on_event = [](const api::ResponseHeader&, const api::WatchEvent&) -> net::Awaitable<bool> {
    co_return false;
  };
  LocalWatch watch(co_await boost::asio::this_coro::executor, watches_, context->caller, std::move(request), on_event);
  struct Listed {
    std::set<LocalWatch*>& waits;
    LocalWatch* watch;
    ~Listed() { waits.erase(watch); }
  } const listed{waits_, &watch};
  waits_.insert(&watch);
  StreamEnd ended;
  if (!is_ending_) ended = co_await watch.run();
  if (is_ending_) co_return api::to_status(api::Error::stopped);
  co_return ended;
}

net::Awaitable<Answer<bool>> Turns::set_value(Turn turn, std::string value, CallContext* context) {
  kv::PutRequest put;
  put.key = turn.key;
  put.value = std::move(value);
  put.lease = turn.lease;
  return write(std::move(turn), {std::move(put)}, context);
}

net::Awaitable<Answer<bool>> Turns::give_back(Turn turn, CallContext* context) {
  kv::DeleteRangeRequest deletion;
  deletion.key = turn.key;
  return write(std::move(turn), {std::move(deletion)}, context);
}

net::Awaitable<Answer<bool>> Turns::write(Turn turn, kv::RequestOp operation, CallContext* context) {
  kv::TxnRequest txn;
  txn.compare.push_back(is_created_at(std::move(turn.key), turn.revision));
  txn.success.push_back(std::move(operation));
  const auto answer = co_await kv_.txn(std::move(txn), context);
  if (!answer) co_return answer.error();
  co_return Reply<bool>{answer->header, answer->response.succeeded};
}

net::Awaitable<void> Turns::delete_key(std::string key, Caller caller) {
  kv::DeleteRangeRequest deletion;
  deletion.key = std::move(key);
  CallContext context = on_behalf_of(caller);
  (void)co_await kv_.delete_range(std::move(deletion), &context);  // if this fails, the key goes with its lease
}

}  // namespace whitewater::service
