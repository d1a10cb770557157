#include "service/call/diversion.hpp"

#include <set>
#include <utility>

#include "kv/check.hpp"

namespace whitewater::service {
namespace {

constexpr std::string_view watch_method = "/etcdserverpb.Watch/Watch";
constexpr std::string_view keep_alive_method = "/etcdserverpb.Lease/LeaseKeepAlive";
constexpr base::Duration resume_time = base::seconds(1);
// A renewal waits so long for a leader by default. The words "no leader" end some keep-alives for good, so they must not come earlier.
// That holds also during the election that follows the sickness.
constexpr base::Duration renewal_time = base::seconds(7);

// The only words after which etcd's Go client repeats a write.
api::Status refuse_call() { return {api::GrpcCode::unavailable, "there is no connection available"}; }

api::Status refuse_stream() { return to_be_repeated({api::GrpcCode::unavailable, "etcdserver: this member is sick"}); }

// Maintenance and health are questions about this very member.
bool needs_cluster(const api::Method& method, const api::Request& request) {
  if (const auto* range = std::get_if<kv::RangeRequest>(&request)) return !range->serializable;
  if (const auto* txn = std::get_if<kv::TxnRequest>(&request)) return !kv::is_serializable(*txn);
  return !method.name.starts_with("/etcdserverpb.Maintenance/") && !method.name.starts_with("/grpc.");
}

// The callers at these connections whose clients open a stream again. Other clients would lose it.
Diversion::IsChosen callers_at(const std::vector<net::Dismissal>& dismissals, bool only_with_other_endpoints) {
  std::set<const net::Origin*> origins;
  for (const net::Dismissal& one : dismissals) {
    if (one.has_other_endpoints || !only_with_other_endpoints) origins.insert(one.origin.get());
  }
  return [origins = std::move(origins)](const Caller& caller) {
    return caller.repeats_calls && origins.contains(caller.origin.get());
  };
}

}  // namespace

// A connection's streams end one look after its watches were told their progress, together with its GOAWAY. The client then has
// no connection to this member at which it could open them again.
std::vector<net::Dismissal> Diversion::look(base::Instant now, base::Symptom symptom) {
  if (symptom == base::Symptom::none) {
    fsm_.reset();
    prepared_.clear();
    return {};
  }
  if (!fsm_) fsm_.emplace(began_ = now);
  is_serving_ = base::row_of(symptom).is_serving;
  std::vector<net::Dismissal> dismissals = std::move(prepared_);
  if (!dismissals.empty()) end_streams(now, dismissals);
  const Visit note = [&](const Caller& caller) {
    if (caller.repeats_calls && caller.origin) fsm_->on_stream(now, caller.origin);
  };
  streams_.for_each_watch(note);
  if (!is_serving_) streams_.for_each_keep_alive(note);
  prepared_ = fsm_->look(now);
  if (!prepared_.empty()) streams_.prepare_watches(callers_at(prepared_, false));
  connections_ += dismissals.size();
  return dismissals;
}

// The Go client waits for half a second before it renews its leases again. A member that is only late does not impose that on a
// client that may come back.
void Diversion::end_streams(base::Instant now, const std::vector<net::Dismissal>& dismissals) {
  streams_.end_keep_alives(callers_at(dismissals, is_serving_), refuse_stream());
  const std::size_t requiring_leader = streams_.end_watches(callers_at(dismissals, false), refuse_stream());
  if (requiring_leader == 0 || now - began_ >= leader_timeout_) return;
  resumable_ = (now < resumable_until_ ? resumable_ : 0) + requiring_leader;
  resumable_until_ = now + resume_time;
}

std::optional<api::Status> Diversion::refusal_of(const api::Method& method, const api::Request& request,
                                                 const CallContext& context) {
  if (!fsm_ || !context.caller.origin || !needs_cluster(method, request)) return std::nullopt;
  const DiversionFsm::Call call{context.caller.repeats_calls, (method.index << 32U) | context.request_crc,
                                context.timeout};
  if (!fsm_->refuses(net::now(), context.caller.origin, call)) return std::nullopt;
  ++calls_;
  return refuse_call();
}

std::optional<api::Status> Diversion::refusal_of_stream(const api::Method& method, const CallContext& context) {
  if (!fsm_ || !context.caller.origin || !context.caller.repeats_calls) return std::nullopt;
  const bool is_refused = method.name == watch_method ? fsm_->refuses_watch(net::now(), context.caller.origin)
                                                      : method.name == keep_alive_method && !is_serving_;
  if (!is_refused) return std::nullopt;
  ++calls_;
  return refuse_stream();
}

void Diversion::on_resumed(const api::Method& method) {
  if (method.name == watch_method) --resumable_;
}

bool Diversion::may_be_resumed(const api::Method& method, const CallContext& context) const {
  if (!context.requires_leader || !context.caller.repeats_calls) return false;
  if (method.name == keep_alive_method) return !is_serving_ && net::now() - began_ < renewal_time;
  return resumable_ > 0 && method.name == watch_method && net::now() < resumable_until_;
}

}  // namespace whitewater::service
