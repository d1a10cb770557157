// The client port's HTTP side in one function: tells whether a request is for the gateway, the probes, /version,
// /metrics or /whitewater/… HEAD is treated like GET. Called by the server's connection loops on the reactor's thread;
// pure. It answers what needs no state; everything else comes back as a value for the server to do.
#pragma once

#include <string_view>
#include <variant>

#include "api/http_answer.hpp"
#include "api/json_gateway.hpp"
#include "status/health.hpp"

namespace whitewater::status {

struct MetricsPage {};      // answer with answer_metrics(registry.expose())
struct MemberTablePage {};  // answer with answer_json(encode_member_table(rows))
struct MembershipPage {};   // answer with answer_json of the changes of the membership
// Answer with answer_json(encode_doctor(input, diagnose(input))).
struct DoctorPage {
  std::uint64_t members_wanted = 0;  // of the query ("members=3"); 0: any number is fine
};
// POST: the member stops being ready and hands leadership over, within the time-out of the query ("timeout_ms=5000").
struct DrainRequest {
  std::uint64_t timeout_ms = 10'000;
};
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
};
using Route = std::variant<const api::GatewayPath*, Probe, MetricsPage, MemberTablePage, DoctorPage, MembershipPage,
                           DrainRequest, ClosureRequest, ChangesRequest, RestoreRequest, api::HttpAnswer>;

[[nodiscard]] Route route(std::string_view method, std::string_view target, std::string_view whitewater_version);

[[nodiscard]] api::HttpAnswer answer_metrics(std::string exposition);
[[nodiscard]] api::HttpAnswer answer_json(std::string text);

}  // namespace whitewater::status
