#include "server/startup.hpp"

#include "server/housekeeping.hpp"
#include "server/new_cluster.hpp"
#include "server/parts.hpp"
#include "server/peering/joining.hpp"
#include "server/service_reports.hpp"

namespace whitewater::server {

net::Awaitable<void> run(Parts* parts) {
  net::TaskGroup& tasks = parts->context.tasks;
  Peering* peering = parts->peering.get();
  tasks.spawn(parts->context.watchdog.run());
  parts->frontend->start();
  tasks.spawn(parts->ending.wait_for_signal());
  if (WatchedTls* files = peering->gate->files()) tasks.spawn(files->run());
  tasks.spawn(watch_activity(parts));
  tasks.spawn(report_to_service_manager(parts));
  tasks.spawn(watch_for_new_cluster(peering));
  tasks.spawn(join_the_others(peering));
  co_await tasks.join();
}

}  // namespace whitewater::server
