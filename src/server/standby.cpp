#include "server/standby.hpp"

#include "server/parts.hpp"

namespace whitewater::server {

std::unique_ptr<standby::Member> make_standby(Parts& parts) {
  Peering* peering = parts.peering.get();
  const options::Options& options = parts.context.options;
  runtime::ReplicaLoop& replica = peering->member->replica;
  const base::ClusterId cluster = parts.disk.identity->cluster();
  const auto resolve = [peering](base::HostPort address) {
    return peering->search->source().resolve(std::move(address.host), address.port);
  };
  return std::make_unique<standby::Member>(standby::MemberContext{
      .replica = replica,
      .cluster = cluster,
      .link = {options::source_of(options), parts.context.tasks, resolve,
               [&replica, cluster] { return standby::expectation_of(cluster, replica.store()); }},
      .data_dir = parts.disk.identity->directory().path(),
      .request_timeout = base::milliseconds(options.request_timeout_ms),
      .sink = parts.context.sink,
      .features = peering->member->features,
      .rpc = peering->rpc,
      .bodies = parts.context.bodies,
      .options = options,
      .is_rebuilt = parts.disk.identity->bootstrap().is_rebuilt,
      .admits_strangers = [&parts] { return parts.frontend->admits_strangers(); }});
}

status::StandbyReport standby_report(const Parts& parts) {
  if (parts.standby) return parts.standby->report();
  const std::string endpoints = describe(options::source_of(parts.context.options));
  return {.phase = endpoints.empty() ? status::StandbyPhase::none : status::StandbyPhase::starting,
          .endpoints = endpoints};
}

void add_standby_metrics(Parts& parts) {
  using Report = const status::StandbyReport&;
  const auto of = [&parts](auto read) {
    return [&parts, read] { return static_cast<double>(read(standby_report(parts))); };
  };
  status::Registry& registry = parts.context.registry;
  registry.gauge_callback("whitewater_standby", "1 while this cluster follows a source, or is about to.",
                          of([](Report report) { return report.is_standby(); }));
  registry.gauge_callback("whitewater_standby_lag_seconds", "Replication lag behind the source.",
                          of([](Report report) { return static_cast<double>(report.lag_ms.value_or(0)) / 1000; }));
  registry.gauge_callback("whitewater_standby_source_silence_seconds",
                          "Since the source last told this member its revision.",
                          of([](Report report) { return static_cast<double>(report.silence_ms) / 1000; }));
  registry.gauge_callback(
      "whitewater_standby_problem",
      "1 while something keeps this cluster from following its source; `whitewater standby status` names it.",
      of([](Report report) { return !report.is_promoted() && !report.problem().empty(); }));
  registry.gauge_callback(
      "whitewater_standby_takeover_problem",
      "1 while the source of this promoted cluster is a danger; `whitewater standby status` names it.",
      of([](Report report) { return report.is_promoted() && !report.problem().empty(); }));
  registry.gauge_callback("whitewater_standby_source_has_clients",
                          "1 while the source is seen to have clients of its own.",
                          of([](Report report) { return report.leader && !report.leader->other_clients.empty(); }));
  registry.counter_callback("whitewater_standby_restarts_total",
                            "Times that the standby has loaded a snapshot again, because its watch had lost something.",
                            of([](Report report) { return report.restarts; }));
  registry.gauge_callback("whitewater_fenced", "1 while a standby's fence keeps this cluster from taking writes.",
                          of([](Report report) { return report.is_fenced; }));
}

}  // namespace whitewater::server
