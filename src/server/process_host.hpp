// ProcessHost: what the services ask of the process around the replica.
#pragma once

#include "cluster/member_attributes.hpp"
#include "service/host.hpp"

namespace whitewater::server {

struct Parts;

class ProcessHost final : public service::Host {
 public:
  explicit ProcessHost(Parts& parts) : parts_(parts) {}

  service::ReplicaAccess* replica() override;
  bool is_restarting() const override;
  net::Awaitable<void> await_restart() override;
  std::string reason_without_replica() override;
  service::Guard& guard() override;
  service::SpaceAlarm& space_alarm() override { return space_alarm_; }
  std::int64_t unix_seconds() const override;
  bool is_steady_for_change(base::NodeId leaver) override;
  base::ClusterId cluster() const override;
  base::NodeId node() const override;
  net::Awaitable<std::vector<service::Member>> members() override;
  // Says HELLO to the process at `address`. That process learns where the cluster is, and joins it like one that it has
  // found itself. A process that comes to a kept place takes its id (cluster::KeptPlaces).
  net::Awaitable<base::Result<base::NodeId>> invite(std::string address, service::Invitation request) override;
  net::Awaitable<base::Result<void>> update_member(base::NodeId id, std::string address,
                                                   std::vector<std::string> peer_urls) override;
  net::Awaitable<base::Result<void>> remove(base::NodeId leaver, base::Duration limit) override;
  service::Standby* standby() override;
  net::Awaitable<base::Result<std::int64_t>> remaining_seconds(kv::LeaseId lease) override;
  net::Awaitable<base::Result<std::vector<std::int64_t>>> renew_at_leader(std::vector<kv::LeaseId> leases) override;
  net::Awaitable<std::optional<api::Status>> require(base::Feature feature, std::size_t request_bytes) override;
  net::Awaitable<bool> drain(base::Duration limit) override;
  repair::Condition condition() const override;
  net::Awaitable<std::vector<repair::MemberReport>> check(bool begins) override;
  bool was_guarded() const override;
  bool is_outranked() const override;
  bool sends_clients_away() const override;
  std::string trouble() const override;
  void begin_proof() override;
  net::Awaitable<bool> await_proof() override;

 private:
  net::Awaitable<base::Result<base::NodeId>> keep_place(cluster::MemberAttributes row, std::string address);
  net::Awaitable<base::Result<base::NodeId>> wait_for_member(base::NodeId node);

  Parts& parts_;
  service::SpaceAlarm space_alarm_;
};

}  // namespace whitewater::server
