// The client port's HTTP side in one function: tells whether a request is for a method of the API, or for one of the
// operator's pages: the probes, /version, /metrics, /ui or /whitewater/… HEAD is treated like GET. Pure, any thread. It answers
// what needs no state; everything else comes back as a value for the services.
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
  bool is_own_row = false;  // "self=1": the other members are not asked
  bool has_stats = false;   // of the own row; the gateway sets it by stats_field
};
struct MembershipPage {};
struct OverviewPage {};
// POST: a name and a password, for a token that opens the overview and nothing else.
struct ViewerLogin {};
struct DoctorPage {
  std::uint64_t members_wanted = 0;  // of the query ("members=3"); 0: any number is fine
};
// POST: the member stops being ready and hands leadership over, within the time-out of the query ("timeout_ms=5000").
struct DrainRequest {
  std::uint64_t timeout_ms = 10'000;
  std::string pass{};  // of the query; see door.hpp
};
// Both in door.hpp.
struct DoorPage {};
struct StatusPage {};
// POST: members refuse plain text from each other, or accept it again.
struct ClosureRequest {
  bool closes = false;
};
// POST: the next increment of a continuous backup.
struct ChangesRequest {};
// POST: a piece of restored data, at the offset of the query ("offset=1048576"). GET: api::RestoreState.
struct RestoreRequest {
  bool is_piece = false;
  std::uint64_t offset = 0;
  std::uint64_t asks_founders = 0;
};
// POST: every member begins a scrub and a comparison. Both methods are answered with the members' reports.
struct CheckRequest {
  bool begins = false;
};
// Of the query: "prefix=/registry/&rows=20".
struct TopPage {
  static constexpr std::string_view path = "/whitewater/top";
  static constexpr std::uint64_t rows_max = 50;

  std::string prefix{};
  std::uint64_t rows = 10;
  // The gateway sets it where it serves the API, and the service clears it for all but root.
  bool may_name_keys = false;
  bool operator==(const TopPage&) const = default;
};
// See quotas.hpp.
struct QuotaRequest {
  bool is_change = false;
};
// Both in standby.hpp: GET, and POST.
struct StandbyPage {};
struct StandbyRequest {};
using Page = std::variant<Probe, MetricsPage, MemberTablePage, DoctorPage, MembershipPage, DrainRequest, ClosureRequest,
                          ChangesRequest, RestoreRequest, OverviewPage, ViewerLogin, DoorPage, StatusPage, CheckRequest,
                          TopPage, QuotaRequest, StandbyPage, StandbyRequest>;
using Route = std::variant<const api::Method*, Page, api::HttpAnswer>;

// Whether the route leads to one of these pages.
template <class... Pages>
[[nodiscard]] bool leads_to(const Route& route) {
  const Page* page = std::get_if<Page>(&route);
  return page != nullptr && (std::holds_alternative<Pages>(*page) || ...);
}

[[nodiscard]] Route route(std::string_view method, std::string_view target, std::string_view whitewater_version);

[[nodiscard]] api::HttpAnswer answer_metrics(std::string exposition);
[[nodiscard]] api::HttpAnswer answer_json(std::string text);

}  // namespace whitewater::status
