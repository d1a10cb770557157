// OperatorService serves the HTTP endpoints for operators and checks who may use them: probes, metrics, members,
// doctor, overview, top, quotas, check, drain and restore. It also implements gRPC's health service, which reports the
// same state as /readyz. Services owns this object, and it runs on the replica's thread.
#pragma once

#include "api/proto/health.pb.h"
#include "net/keys.hpp"
#include "service/auth_service.hpp"
#include "service/backup_service.hpp"
#include "service/call/boundary.hpp"
#include "service/commit_probe.hpp"
#include "service/operator_view.hpp"
#include "service/shared_overview.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::service {

class OperatorService {
 public:
  using HealthRequest = grpc::health::v1::HealthCheckRequest;
  using HealthResponse = grpc::health::v1::HealthCheckResponse;

  // All arguments must outlive the service.
  OperatorService(Host& host, OperatorView& view, AuthService& auth, BackupService& backup, status::Registry& registry,
                  status::ServerMetrics& metrics)
      : host_(host), view_(view), auth_(auth), backup_(backup), registry_(registry), metrics_(metrics) {}

  net::Awaitable<api::HttpAnswer> page(PageRequest request, CallContext* context);

  net::Awaitable<Answer<HealthResponse>> check_health(HealthRequest request, CallContext* context);
  // Implements gRPC's Health/Watch. It sends a response whenever the member's readiness changes, until the client
  // disconnects.
  net::Awaitable<StreamEnd> watch_health(Stream<HealthRequest, HealthResponse>* stream, CallContext* context);

 private:
  net::Awaitable<std::optional<api::Status>> admit(const PageRequest* request, Caller* caller);
  [[nodiscard]] bool knows_of_auth();
  [[nodiscard]] bool takes_logins();
  [[nodiscard]] bool stands_in_for_login(const PageRequest& request);
  net::Awaitable<api::HttpAnswer> own_status(const PageRequest* request, Caller* caller);
  net::Awaitable<api::HttpAnswer> member_table(status::MemberTablePage page, const Caller* caller);
  net::Awaitable<api::HttpAnswer> doctor(status::DoctorPage page);
  net::Awaitable<api::HttpAnswer> check(bool begins, const Caller* caller);
  net::Awaitable<api::HttpAnswer> overview(const PageRequest* request, Caller* caller);
  net::Awaitable<api::HttpAnswer> top(const PageRequest* request, Caller* caller);
  net::Awaitable<api::HttpAnswer> quotas(const PageRequest* request, Caller* caller);
  net::Awaitable<api::HttpAnswer> order_standby(const PageRequest* request, Caller* caller);
  net::Awaitable<api::HttpAnswer> log_in_viewer(std::string body, const CallContext* context);
  net::Awaitable<api::HttpAnswer> drain(status::DrainRequest request, bool is_beside);
  net::Awaitable<api::HttpAnswer> set_peers_closed(bool closes, const Caller* caller);
  net::Awaitable<api::HttpAnswer> changes(std::string question, CallContext* context);
  net::Awaitable<api::HttpAnswer> restore(status::RestoreRequest wanted, std::string piece, const Caller* caller);
  net::Awaitable<api::HttpAnswer> probe(status::Probe wanted);

  Host& host_;
  OperatorView& view_;
  AuthService& auth_;
  BackupService& backup_;
  status::Registry& registry_;
  status::ServerMetrics& metrics_;
  CommitProbe commit_probe_;
  SharedOverview overview_;
  // A random secret that is given out only over the local Unix socket (status::Door). A drain request over the network
  // presents it to prove that it comes from this machine.
  const std::string pass_ = net::random_secret();
};

}  // namespace whitewater::service
