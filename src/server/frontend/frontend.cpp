#include "server/frontend/frontend.hpp"

#include <algorithm>
#include <array>

#include "base/outside_file.hpp"
#include "discovery/dns/guesses.hpp"
#include "net/refusals.hpp"
#include "net/timeout.hpp"
#include "server/frontend/listen_addresses.hpp"
#include "server/tls_files.hpp"
#include "service/guard.hpp"
#include "status/member_table.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t silent_connection_bytes = 16UL << 10;
constexpr base::Duration silence_poll_interval = base::milliseconds(5);
constexpr base::Duration catch_up_poll_interval = base::milliseconds(20);
constexpr base::Duration damage_poll_interval = base::milliseconds(100);
constexpr base::Duration last_answer_time = base::milliseconds(250);
// How long a shutdown waits for the first request on a new connection. A client normally sends it at once, but its
// machine may be busy.
constexpr base::Duration first_request_time = base::seconds(2);
constexpr base::Duration overload_look_interval = base::milliseconds(200);
// The member becomes unready only after its memory for clients has been exhausted for this long. That leaves it time to
// free memory by disconnecting stalled clients, so a shortage that it can resolve itself is not reported.
constexpr base::Duration overload_time_min = base::seconds(3);
constexpr base::Duration eviction_report_time = base::seconds(600);

net::Page page_of(bool accepts_plain_peers, std::string_view method, std::string_view target) {
  if (target == status::own_row_target && accepts_plain_peers) return net::Page::open_row;
  if (target == "/version") return net::Page::version;
  const status::Route route = status::route(method, target, {});
  if (status::leads_to<status::Probe, status::MetricsPage>(route)) {
    return net::Page::monitoring;
  }
  const bool is_of_members = status::leads_to<status::MemberTablePage, status::ClosureRequest>(route);
  return is_of_members ? net::Page::of_members : net::Page::other;
}

// Returns true for the requests that are served even when clients have used up all connections. That is when an
// operator most needs the probes, the metrics, `doctor`, `top` and the cluster's web page.
bool is_probe(std::string_view method, std::string_view target) {
  return status::parse_probe(method, target).has_value() || target == status::own_row_target || target == "/ui" ||
         target.starts_with("/ui/") ||
         status::leads_to<status::MetricsPage, status::DoctorPage, status::OverviewPage, status::ViewerLogin,
                          status::DoorPage, status::TopPage, status::StandbyPage>(status::route(method, target, {}));
}

// Returns true for the methods that an operator calls, with `whitewater` or etcdctl, to recover a member that is
// overloaded or out of space. They are served even beyond the limit on client connections.
bool is_curing_method(std::string_view name) {
  static constexpr std::array<std::string_view, 8> names{
      "/etcdserverpb.KV/DeleteRange",     "/etcdserverpb.KV/Compact",        "/etcdserverpb.Lease/LeaseRevoke",
      "/etcdserverpb.Maintenance/Status", "/etcdserverpb.Maintenance/Alarm", "/etcdserverpb.Maintenance/Defragment",
      "/etcdserverpb.Cluster/MemberList", "/etcdserverpb.Auth/Authenticate"};
  return std::ranges::find(names, name) != names.end();
}

bool is_cure(std::string_view method, std::string_view target) {
  const status::Route route = status::route(method, target, {});
  if (const auto* called = std::get_if<const api::Method*>(&route)) return is_curing_method((*called)->name);
  return status::leads_to<status::QuotaRequest, status::StatusPage, status::MemberTablePage>(route);
}

void add_refusal_metrics(status::Registry& registry) {
  for (const net::RefusalRow& row : net::refusal_rows) {
    registry.counter_callback("whitewater_refusals_total",
                              "Refusals that are not the code of a call, by what was refused and why.",
                              [&count = net::count_of(row.refusal)] { return static_cast<double>(count); },
                              {{"of", std::string(row.of)}, {"cause", std::string(row.cause)}});
  }
}

}  // namespace

Frontend::Frontend(Context& context, base::NodeId node, service::Services& services, const net::PeerGate& gate,
                   net::StreamHandler* members)
    : context_(context),
      services_(services),
      gate_(gate),
      reserve_(is_curing_method),
      client_tls_(watch_client_tls(context.options, context.sink)),
      servers_(context, context.executor, context.watchdog, services.boundary()) {
  const auto hosts = base::read_outside_file(context.options.hosts_file, discovery::hosts_file_bytes_max);
  listener_ = std::make_unique<net::Listener>(context.executor, listen_addresses(context.options, hosts.text),
                                              net::ListenerHandlers{members, &servers_.http, &servers_.http2},
                                              context.sink, listener_options());
  etcd_port_ = report_listener(*listener_, context.sink);
  // If etcd's client port 2379 is not open, `whitewater doctor` tells clients to use this member's advertised address
  // instead. Suppress that finding if clients and peers use separate ports, because the advertised address is then only
  // for peers.
  if (context.options.separate_ports) etcd_port_.reason.clear();
  local_door_ = std::make_unique<net::LocalDoor>(context.executor, node, servers_.http, context.sink);
  make_threads(services);
  add_refusal_metrics(context.registry);
}

void Frontend::make_threads(service::Services& services) {
  net::ListenerOptions options = listener_options();
  options.page_of = [this](std::string_view method, std::string_view target) {
    return page_of(accepts_plain_peers_, method, target);
  };
  try {
    while (threads_.size() < context_.options.network_threads) {
      threads_.push_back(
          std::make_unique<NetworkThread>(context_, services.boundary(), options, listener_->counters(),
                                          client_tls_ ? net::for_another_thread(client_tls_->context()) : nullptr));
    }
  } catch (const boost::system::system_error& refusal) {
    context_.sink.warn(
        "server",
        "fewer network threads than wanted: the kernel refuses another event loop. Raise the limits of locked memory (ulimit -l) and open files, or lower --network-threads",
        {{"cause", refusal.code().message()},
         {"threads", threads_.size()},
         {"wanted", context_.options.network_threads}});
  }
  if (threads_.empty()) return;
  context_.sink.info("server", "network threads serve the clients", {{"threads", threads_.size()}});
  listener_->move_clients_by([this](net::MovedConnection connection) { move_client(std::move(connection)); });
  if (!client_tls_) return;
  client_tls_->on_look_call([this](bool has_new_context) {
    for (const auto& thread : threads_)
      thread->review_tls(has_new_context ? net::for_another_thread(client_tls_->context()) : nullptr);
  });
}

void Frontend::move_client(net::MovedConnection connection) {
  accepts_plain_peers_ = gate_.may_dial_plain();
  (*std::ranges::min_element(threads_, {}, &NetworkThread::connections))->take_over(std::move(connection));
}

void Frontend::at_all_servers(const std::function<void(ClientServers&)>& work) {
  work(servers_);
  for (const auto& thread : threads_) thread->at_servers(work);
}

net::HttpServerCounters Frontend::http_counters() const {
  net::HttpServerCounters sum = servers_.http.counters();
  for (const auto& thread : threads_) sum.add(thread->http_counters());
  return sum;
}

net::HttpServerCounters Frontend::traffic() const {
  net::HttpServerCounters sum = servers_.traffic();
  for (const auto& thread : threads_) sum.add(thread->traffic());
  return sum;
}

// Returns the number of open client connections on the network threads. Unlike the counters of the threads' HTTP
// servers, it includes connections that are still being handed over to a thread.
std::size_t Frontend::connections_of_threads() const {
  std::size_t sum = 0;
  for (const auto& thread : threads_) sum += thread->connections();
  return sum;
}

net::ListenerOptions Frontend::listener_options() {
  net::ListenerOptions listener;
  listener.client_connections_max = context_.options.max_connections;
  listener.clients = &context_.clients;
  // Allow many connections whose protocol is not known yet. When a member fails, all its clients connect to another
  // member at once, and send their first bytes a little later.
  listener.unsniffed_connections_max = std::max<std::size_t>(
      listener.unsniffed_connections_max,
      std::min(context_.options.max_connections / 4, context_.budget.reserve_bytes / silent_connection_bytes));
  listener.unsniffed_connections_max = std::min(listener.unsniffed_connections_max, context_.files.silent_connections);
  listener.last_descriptor = static_cast<int>(context_.files.last_descriptor);
  listener.is_probe = is_probe;
  listener.is_cure = is_cure;
  listener.reserve = &reserve_;
  if (client_tls_) listener.tls = [this] { return client_tls_->context(); };
  if (gate_.tls()) listener.member_tls = [this] { return gate_.tls(); };
  listener.page_of = [this](std::string_view method, std::string_view target) {
    return page_of(gate_.may_dial_plain(), method, target);
  };
  return listener;
}

void Frontend::start() {
  for (std::size_t i = 0; i < threads_.size(); ++i) context_.tasks.spawn(threads_[i]->run(i));
  at_all_servers([](ClientServers& servers) { servers.http2.set_hold(net::Hold::all); });
  context_.tasks.spawn(keep_channels_away());
  context_.tasks.spawn(listener_->run());
  context_.tasks.spawn(local_door_->run());
  if (client_tls_) context_.tasks.spawn(client_tls_->run());
}

// Delays the handshake of new HTTP/2 connections while this member cannot serve clients. etcd's Go client spreads its
// calls over all established connections, even over one on which every call fails.
//
// A member that has caught up and then loses its leader does not delay handshakes. As in etcd, it can still answer
// serializable reads.
net::Awaitable<void> Frontend::keep_channels_away() {
  using net::Hold;
  for (Hold hold = Hold::all;;
       co_await net::sleep_aligned(hold == Hold::none ? damage_poll_interval : catch_up_poll_interval)) {
    divert_clients();
    const bool has_ended_streams = services_.maybe_end_streams();
    Hold wanted = services_.answers_only_operators() ? Hold::all_but_questions : Hold::all;
    if (services_.guard().serves_clients()) wanted = Hold::none;
    if (wanted == hold) continue;
    // When this member stops serving, tell its connected clients to reconnect. set_hold() below delays the handshake of
    // their new connections to this member, so they send their calls to other members.
    const bool sends_away = hold == Hold::none && has_ended_streams && !is_draining_;
    if (wanted == Hold::none) context_.reconnects.end_all(net::now());
    hold = wanted;
    at_all_servers([hold, sends_away](ClientServers& servers) {
      servers.http2.set_hold(hold);
      if (sends_away) servers.http2.ask_to_reconnect();
    });
  }
}

void Frontend::divert_clients() {
  service::Diversion::Orders orders = services_.divert(context_.options.divert_clients);
  if (orders.ends_waits) context_.reconnects.end_all(net::now());
  if (!orders.connections.empty()) {
    at_all_servers([connections = std::move(orders.connections)](ClientServers& servers) {
      servers.http2.carry_out(connections);
    });
  }
  if (orders.reconnect_all_except) {
    at_all_servers([spared = std::move(*orders.reconnect_all_except)](ClientServers& servers) {
      servers.http2.ask_to_reconnect(spared);
    });
  }
  if (orders.closes_after_answers != std::exchange(closes_after_answers_, orders.closes_after_answers))
    set_draining(is_draining_);
}

std::string Frontend::exhausted_share() {
  if (context_.clients.is_exhausted()) return "connections";
  if (context_.answers.is_exhausted()) return "answers";
  return context_.bodies.is_exhausted() ? "request bodies" : "";
}

void Frontend::make_room() {
  if (const std::size_t count = context_.clients.dismiss_overdraft(net::now())) {
    context_.sink.warn(
        "server", "closing the largest connections: the index of the keys needs the memory that they have borrowed",
        {{"connections", count}});
  }
  const net::ListenerCounters& counters = listener_->counters();
  const bool ends_idle =
      !context_.clients.has_spare_room() || counters.client_connections > counters.client_connections_max / 16 * 15;
  if (!ends_idle && !context_.clients.is_crowded() && !context_.bodies.is_tight()) return;
  at_all_servers([ends_idle](ClientServers& servers) { servers.make_room(ends_idle); });
}

net::Awaitable<void> Frontend::watch_overload() {
  base::Instant had_room_at = net::now();
  while (true) {
    co_await net::sleep_aligned(overload_look_interval);
    make_room();
    const std::string share = exhausted_share();
    const base::Instant now = net::now();
    if (share.empty()) had_room_at = now;
    overload_ = now - had_room_at < overload_time_min ? "" : "clients hold all the memory for " + share;
  }
}

void Frontend::set_draining(bool is_draining) {
  is_draining_ = is_draining;
  at_all_servers([is_draining, closes = closes_after_answers_](ClientServers& servers) {
    servers.set_draining(is_draining, closes);
  });
}

net::Awaitable<bool> Frontend::finish_requests(base::Duration limit, std::size_t staying,
                                               std::function<void()> end_waits) {
  const base::Instant give_up = net::now() + limit;
  listener_->stop_accepting();
  // Wait up to 250 ms before closing idle connections, so that a busy client is not cut off between two requests. Such
  // a client sends its next request within that time, and the response tells it to disconnect.
  (void)co_await net::with_timeout(wait_answered(staying), std::min<base::Duration>(limit, last_answer_time));
  at_all_servers([](ClientServers& servers) { servers.http.end_idle(); });
  end_waits();
  // Wait briefly for connections that have sent nothing yet, and then close them. No request may start after this
  // function returns, because the shutdown may next remove this member from the cluster. A removed member gets no more
  // log entries, so it could not tell a client whether a write succeeded.
  const base::Instant heard_by = net::now() + std::min<base::Duration>(limit / 2, first_request_time);
  while (listener_->has_silent() && net::now() < heard_by) co_await net::sleep_for(silence_poll_interval);
  listener_->end_silent();
  for (const auto& thread : threads_) thread->end_silent();
  at_all_servers([](ClientServers& servers) { servers.http2.end_streams(); });
  const base::Duration remaining = std::max<base::Duration>(give_up - net::now(), base::milliseconds(1));
  co_return (co_await net::with_timeout(wait_drained(staying), remaining)).has_value();
}

// Waits until at most `staying` HTTP/1.1 clients are connected. New connections that have not sent anything yet are not
// counted.
net::Awaitable<base::Result<void>> Frontend::wait_answered(std::size_t staying) {
  co_await servers_.http.drained(staying);
  while (http_counters().open_connections > staying) co_await net::sleep_for(silence_poll_interval);
  co_return base::Result<void>{};
}

net::Awaitable<base::Result<void>> Frontend::wait_drained(std::size_t staying) {
  (void)co_await wait_answered(staying);
  co_await servers_.http2.drained(staying);
  while (connections_of_threads() > staying) co_await net::sleep_for(silence_poll_interval);
  co_return base::Result<void>{};
}

bool Frontend::admits_strangers() const {
  return context_.options.trusted_ca_file.empty() ||
         std::ranges::any_of(listener_->addresses(), [](const net::ListenAddress& address) {
           return net::plain_clients_of(address.policy) == net::PlainText::of_all && address.socket_file.empty();
         });
}

void Frontend::add_facts(status::DoctorInput& facts) const {
  const net::ClientShare::Evictions evictions = context_.clients.evictions();
  const bool is_recent = net::now() - evictions.last_at < eviction_report_time;
  facts.clients = {context_.clients.is_crowded(), context_.clients.describe_largest(),
                   is_recent ? evictions.last_client : "", evictions.was_last_dismissed};
  facts.etcd_port = etcd_port_;
  if (client_tls_) facts.certificate = client_tls_->state();
  const net::PortCredentials credentials{.has_client_tls = client_tls_ != nullptr,
                                         .asks_client_certificate = !context_.options.trusted_ca_file.empty(),
                                         .has_member_tls = gate_.tls() != nullptr,
                                         .accepts_plain_peers = gate_.may_dial_plain()};
  for (const net::ListenAddress& address : listener_->addresses()) {
    // A Unix socket does not count as an open plain-text listener, because its file permissions protect it.
    const bool is_plain =
        net::plain_clients_of(address.policy) != net::PlainText::of_nobody && address.socket_file.empty();
    facts.listeners.push_back(
        {describe(address), describe(address.policy, credentials), credentials.asks_client_certificate && is_plain});
  }
}

}  // namespace whitewater::server
