// LeaseService: etcd's service Lease. Grants, renewals and revocations go through the log; how much time a lease has
// left, the leader tells. Owned by Services; reactor thread.
#pragma once

#include <functional>
#include <set>

#include "api/encoded.hpp"
#include "base/rng.hpp"
#include "net/memory_share.hpp"
#include "service/call/call.hpp"
#include "service/call/stream.hpp"
#include "service/host.hpp"
#include "service/lease_renewals.hpp"
#include "service/messages.hpp"

namespace whitewater::service {

struct LeaseOptions {
  base::Duration election_timeout = base::seconds(1);  // a lease lasts for half as long again at least
  std::uint64_t seed = 0;                              // of the ids that this member chooses
  const net::MemoryShare* answers = nullptr;  // bounds the keys that LeaseTimeToLive lists; outlives the service
};

class LeaseService {
 public:
  using KeepAliveStream = Stream<pb::LeaseKeepAliveRequest, pb::LeaseKeepAliveResponse>;

  LeaseService(LeaseOptions options, Host& host);

  net::Awaitable<Answer<pb::LeaseGrantResponse>> grant(pb::LeaseGrantRequest request, CallContext* context);
  net::Awaitable<Answer<pb::LeaseRevokeResponse>> revoke(pb::LeaseRevokeRequest request, CallContext* context);
  // A LeaseTimeToLiveResponse. Its keys may be many, so they are copied once, into the encoded message.
  net::Awaitable<Answer<api::Encoded>> time_to_live(pb::LeaseTimeToLiveRequest request, CallContext* context);
  net::Awaitable<Answer<pb::LeaseLeasesResponse>> leases(pb::LeaseLeasesRequest request, CallContext* context);
  // One answer for each request, in their order. Ends once the client sends no more.
  net::Awaitable<StreamEnd> keep_alive(KeepAliveStream* stream, CallContext* context);
  void for_each_keep_alive(const std::function<void(const Caller&)>& visit) const;
  // The clients of these streams are to go on at another member.
  void end_keep_alives(const std::function<bool(const Caller&)>& is_chosen, const api::Status& refusal);

 private:
  struct Renewing;  // one stream
  using Renewed = boost::system::result<kv::LeaseResponse, api::Status>;
  using Timed = boost::system::result<kv::Lease, api::Status>;

  [[nodiscard]] bool are_there_leases();
  // Reads the store linearizably.
  net::Awaitable<std::optional<api::Status>> wait_for_store();
  // A grant or a revocation: through the log, or at the source of a standby.
  net::Awaitable<Renewed> write(const kv::Command* command, CallContext* context);
  // After wait_for_store(). The TTL is zero if there is no such lease.
  net::Awaitable<Timed> time_of(kv::LeaseId id);
  net::Awaitable<Renewed> renew(std::vector<kv::LeaseId> ids, Caller* caller);
  net::Awaitable<void> read_renewals(Renewing* renewing);
  net::Awaitable<void> answer_renewals(Renewing* renewing, Caller* caller);

  std::int64_t ttl_seconds_min_;
  const net::MemoryShare* answers_;
  Host& host_;
  base::Rng rng_;
  LeaseRenewals renewals_;
  std::set<Renewing*> streams_;
};

}  // namespace whitewater::service
