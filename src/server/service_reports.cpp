#include "server/service_reports.hpp"

#include <algorithm>

#include "net/timeout.hpp"
#include "server/parts.hpp"
#include "server/status/own_facts.hpp"
#include "server/systemd.hpp"

namespace whitewater::server {
namespace {

std::string service_status_of(const Facts& facts) {
  const std::string reason = unreadiness_of(facts);
  return reason.empty() ? "ready, " + std::string(describe(row_of(facts).role)) : "not ready: " + reason;
}

bool passes_livez(const Facts& facts) {
  return std::ranges::all_of(status::run_checks(status::ProbeKind::livez, health_of(facts)),
                             [](const status::CheckResult& check) { return check.error.empty(); });
}

}  // namespace

net::Awaitable<void> report_to_service_manager(Parts* parts) {
  if (!has_service_manager()) co_return;
  ServiceReports reports(notify_systemd, watchdog_limit());
  // Stop reporting when the shutdown begins. Once STOPPING=1 is sent, systemd's stop timeout applies instead of the
  // watchdog.
  while (!parts->context.condition.is_stopping) {
    const Facts facts = facts_of(*parts);
    reports.look(net::now(), service_status_of(facts), passes_livez(facts));
    co_await net::sleep_for(reports.look_interval());
  }
}

}  // namespace whitewater::server
