// HttpGateway: what the client port answers over HTTP: etcd's API in JSON (JsonCalls), and the operator's pages:
// probes, metrics, members, doctor, drain. Measures every stage of a write on the way. Owned by the server; reactor
// thread.
#pragma once

#include <string>
#include <vector>

#include "api/restore_state.hpp"
#include "gateway/commit_probe.hpp"
#include "gateway/json_calls.hpp"
#include "net/http/server.hpp"
#include "status/doctor.hpp"
#include "status/member_table.hpp"
#include "status/router.hpp"
#include "status/server_metrics.hpp"

namespace whitewater::gateway {

// What the operator's pages show of the process.
class OperatorView {
 public:
  virtual ~OperatorView() = default;
  [[nodiscard]] virtual status::HealthInput health() = 0;
  // This member as one row of the table.
  [[nodiscard]] virtual status::MemberRow own_row() = 0;
  // All members' rows, each asked from the member itself.
  virtual net::Awaitable<std::vector<status::MemberRow>> all_rows() = 0;
  // What there is to know about this member's condition; asks the other members.
  virtual net::Awaitable<status::DoctorInput> doctor() = 0;
  // What changed in the membership, as JSON.
  [[nodiscard]] virtual std::string membership_history() = 0;
  // Returns when the cluster is closed to plain text between members, or when every member has opened.
  virtual net::Awaitable<std::optional<api::Status>> set_peers_closed(bool is_closed) = 0;
  // Whether the process at the other end of a connection runs beside this one and is the command `whitewater`.
  [[nodiscard]] virtual bool is_command_beside(int connection) = 0;
  // Members prove themselves to each other, by a secret or by certificates.
  [[nodiscard]] virtual bool has_member_credentials() = 0;
  [[nodiscard]] virtual api::RestoreState restore_state() = 0;
  // `bytes` live until this returns.
  virtual net::Awaitable<std::optional<api::Status>> take_restored(std::uint64_t offset, std::string_view bytes) = 0;
};

class HttpGateway final : public net::HttpHandler {
 public:
  HttpGateway(std::string version, Services services, service::Host& host, OperatorView& view,
              status::Registry& registry, status::ServerMetrics& metrics);

  net::Awaitable<net::HttpResponse> handle(net::HttpRequest request) override;
  // False: the pages alone, and etcd's API only over gRPC.
  void set_serves_api(bool serves) { serves_api_ = serves; }

 private:
  net::Awaitable<api::HttpAnswer> operator_page(status::Route route, const net::HttpRequest* request,
                                                service::Caller* caller);
  net::Awaitable<std::optional<api::Status>> admit(const status::Route* route, const net::HttpRequest* request,
                                                   service::Caller* caller);
  net::Awaitable<api::HttpAnswer> member_table(const net::HttpRequest* request);
  net::Awaitable<api::HttpAnswer> doctor(status::DoctorPage page);
  net::Awaitable<api::HttpAnswer> drain(status::DrainRequest request, service::Caller caller);
  net::Awaitable<api::HttpAnswer> changes(std::string question, service::CallContext* context);
  net::Awaitable<api::HttpAnswer> restore(status::RestoreRequest wanted, const net::HttpRequest* request,
                                          const service::Caller* caller);
  net::Awaitable<api::HttpAnswer> probe(status::Probe probe);

  std::string version_;
  JsonCalls calls_;
  service::BackupService& backup_;
  service::Host& host_;
  OperatorView& view_;
  status::Registry& registry_;
  status::ServerMetrics& metrics_;
  CommitProbe commit_probe_;
  bool serves_api_ = true;
};

}  // namespace whitewater::gateway
