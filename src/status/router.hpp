// The HTTP router of the client port. route() decides whether a request is for an API method or for an operator page:
// the probes, /version, /metrics, /ui or /whitewater/… It treats HEAD like GET. It builds the response itself if that
// needs no member state, and otherwise returns a value that describes the request to the services. It does no I/O and
// may run on any thread.
#pragma once

#include <string>
#include <string_view>
#include <variant>

#include "api/http_answer.hpp"
#include "api/http_routes.hpp"
#include "status/health.hpp"

namespace whitewater::status {

struct MetricsPage {};
struct MemberTablePage {
  // True if the query is "self=1". The member then returns only its own row, without querying the other members.
  bool is_own_row = false;
  // True if the member's own row should include its MemberStats. The gateway sets this if the request has the header
  // `stats_field`.
  bool has_stats = false;
};
struct MembershipPage {};
struct OverviewPage {};
// A POST that exchanges a user name and password for a token for the cluster's web page. The token gives access only to
// the overview and the `top` report.
struct ViewerLogin {};
struct DoctorPage {
  // The expected number of members, from a query such as "members=3", or 0 if any number is fine.
  std::uint64_t members_wanted = 0;
};
// A POST that makes the member unready and transfers its leadership. A query such as "timeout_ms=5000" limits how long
// that may take.
struct DrainRequest {
  std::uint64_t timeout_ms = 10'000;
  // The query parameter `pass`, a secret that proves that the client runs on the member's machine (see door.hpp).
  std::string pass{};
};
// DoorPage requests information about the member's local Unix socket. StatusPage requests etcd's Status as an HTTP
// page. See door.hpp for both.
struct DoorPage {};
struct StatusPage {};
// A POST that makes the members refuse plain-text connections from each other (if `closes` is true), or accept them
// again.
struct ClosureRequest {
  bool closes = false;
};
// A POST that fetches the next batch of changes for a continuous backup.
struct ChangesRequest {};
// A request of the restore protocol. A POST uploads a piece of the restored data at the offset in the query, such as
// "offset=1048576". A GET returns the api::RestoreState.
struct RestoreRequest {
  bool is_piece = false;
  std::uint64_t offset = 0;
  std::uint64_t asks_founders = 0;
};
// A request for the members' damage reports. A POST (`begins` is true) first makes every member start a scrub and a
// comparison of the stores, and a GET only returns the reports.
struct CheckRequest {
  bool begins = false;
};
// A request for the report of `whitewater top`. `prefix` and `rows` come from a query such as
// "prefix=/registry/&rows=20".
struct TopPage {
  static constexpr std::string_view path = "/whitewater/top";
  static constexpr std::uint64_t rows_max = 50;

  std::string prefix{};
  std::uint64_t rows = 10;
  // True if the report may contain key names. The gateway sets it on listeners that serve the API, and the operator
  // service clears it unless the user is root.
  bool may_name_keys = false;
  bool operator==(const TopPage&) const = default;
};
// A request that lists the quotas on key prefixes (GET) or changes one (POST). See quotas.hpp.
struct QuotaRequest {
  bool is_change = false;
};
// StandbyPage is the GET that returns a standby's status, and StandbyRequest is the POST that sends it a command. See
// standby.hpp for both.
struct StandbyPage {};
struct StandbyRequest {};
using Page = std::variant<Probe, MetricsPage, MemberTablePage, DoctorPage, MembershipPage, DrainRequest, ClosureRequest,
                          ChangesRequest, RestoreRequest, OverviewPage, ViewerLogin, DoorPage, StatusPage, CheckRequest,
                          TopPage, QuotaRequest, StandbyPage, StandbyRequest>;
using Route = std::variant<const api::Method*, Page, api::HttpAnswer>;

// Returns true if `route` holds one of the page types in `Pages`.
template <class... Pages>
[[nodiscard]] bool leads_to(const Route& route) {
  const Page* page = std::get_if<Page>(&route);
  return page != nullptr && (std::holds_alternative<Pages>(*page) || ...);
}

[[nodiscard]] Route route(std::string_view method, std::string_view target, std::string_view whitewater_version);

[[nodiscard]] api::HttpAnswer answer_metrics(std::string exposition);
[[nodiscard]] api::HttpAnswer answer_json(std::string text);

}  // namespace whitewater::status
