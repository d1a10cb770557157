#include "server/peering/member_gate.hpp"

#include "kv/auth_table.hpp"
#include "kv/command_codec.hpp"
#include "net/http/client.hpp"
#include "net/member_tls.hpp"
#include "server/peering/member_rows.hpp"
#include "server/peering/peering.hpp"
#include "server/tls_files.hpp"

namespace whitewater::server {
namespace {

constexpr base::Duration follow_interval = base::milliseconds(100);
constexpr base::Duration learn_interval = base::seconds(2);
constexpr base::Duration opening_limit = base::seconds(8);
constexpr base::Duration distrust_line_interval = base::seconds(60);
constexpr base::Duration distrust_shown = base::seconds(10);

}  // namespace

MemberGate::MemberGate(Peering& peering)
    : peering_(peering),
      fsm_(peering.disk.identity->cluster(), peering.disk.notes->closure()),
      lines_(1, distrust_line_interval) {
  const options::Options& options = peering.context.options;
  const net::MemberNames names{options.peer_cert_allowed_cn, options.peer_cert_allowed_hostname,
                               [this] { return known_hosts(); }, options.peer_skip_client_san_verification};
  files_ = watch_member_tls(options, names, peering.context.sink);
  if (!peering.disk.damaged_store) follow(*peering.disk.store);
  if (files_) return;
  if (fsm_.is_closed()) {
    throw base::FatalError(base::ExitCode::usage,
                           "the members of this cluster must use TLS, and this one has neither peer_secret_file nor "
                           "peer_cert_file. Start it with one. To do without TLS, run `whitewater peers open` then");
  }
  peering.context.sink.warn(
      "net",
      "members do not prove themselves to each other: any process that reaches this port can speak as "
      "one. Give all members the same --peer-secret-file");
}

bool MemberGate::may_dial_plain() const {
  return !files_ || (!peering_.context.options.peer_refuse_plain_text && !fsm_.is_closed());
}

void MemberGate::on_met(const net::PeerInfo& peer) {
  const bool was_closed = fsm_.is_closed();
  fsm_.on_met(peering_.disk.identity->cluster(), peer);
  carry_out(was_closed);
}

void MemberGate::follow(const kv::Store& store) {
  // A stand-in would say that the cluster is open.
  if (peering_.member && peering_.member->replica.is_store_damaged()) return;
  const bool was_closed = fsm_.is_closed();
  fsm_.on_store(peering_.disk.identity->cluster(),
                {store.are_peers_closed(), store.applied_index(), store.closure_index()}, unix_ms_now() / 1000);
  carry_out(was_closed);
}

void MemberGate::carry_out(bool was_closed) {
  if (!files_) return;
  peering_.disk.notes->store(fsm_.note());
  if (was_closed == fsm_.is_closed()) return;
  if (was_closed)
    return peering_.context.sink.warn("net", "the cluster was opened: members accept plain text from each other");
  peering_.context.sink.info("net", "the cluster is closed: members must use TLS");
  if (peering_.acceptor) peering_.acceptor->close_plain_sessions();
}

void MemberGate::on_distrust(const std::string& address, const std::string& cause) {
  distrust_ = address + ": " + cause;
  distrusted_at_ = net::now();
  if (!lines_.take(distrusted_at_, distrust_)) return;
  peering_.context.sink.warn("net", "no trust between this member and a peer", {{"cause", cause}, {"peer", address}});
}

void MemberGate::on_peers(const discovery::PeerSet& peers) {
  discovered_.clear();
  for (const discovery::Candidate& peer : peers.peers) {
    discovered_.push_back(peer.address.host);
    discovered_.insert(discovered_.end(), peer.addresses.begin(), peer.addresses.end());
  }
}

std::vector<std::string> MemberGate::known_hosts() const {
  std::vector<core::Member> members;
  if (peering_.member) members = peering_.member->replica.node().configuration().members();
  if (members.empty()) members = peering_.bootstrap->known_members();
  std::set<std::string> addresses = peering_.member ? learned_ : introduced_;
  addresses.insert(peering_.advertise);
  for (const core::Member& member : members) addresses.insert(member.name);
  std::vector<std::string> hosts = discovered_;
  for (const std::string& address : addresses) {
    if (const auto place = base::parse_host_port(address)) hosts.push_back(place->host);
  }
  return hosts;
}

bool MemberGate::judges_by_hosts() const {
  const options::Options& options = peering_.context.options;
  return !options.peer_cert_file.empty() && options.peer_cert_allowed_cn.empty() &&
         options.peer_cert_allowed_hostname.empty();
}

bool MemberGate::shares_authority_with(const WatchedTls* of_clients) const {
  return files_ && judges_by_hosts() && of_clients != nullptr &&
         net::share_authority(of_clients->context(), files_->context());
}

// The leader may have joined while this member was away. Then only the leader's log would name its host, so a member
// without a leader asks one of those that it trusts.
net::Awaitable<void> MemberGate::learn_members() {
  const core::Node& node = peering_.member->replica.node();
  if (node.configuration().contains(node.leader())) learned_.clear();
  if (!node.leader().is_zero()) learn_at_ = net::now() + learn_interval;
  if (net::now() < learn_at_) co_return;
  std::vector<core::Member> members = node.configuration().members();
  std::erase_if(members, [this](const core::Member& one) { return !peering_.peers->is_connected(one.id); });
  if (members.empty()) co_return;
  learn_at_ = net::now() + learn_interval;
  const core::Member asked = members[peering_.context.rng.next() % members.size()];
  const auto endpoints = co_await peering_.peers->resolve(asked);
  if (!endpoints || endpoints->empty()) co_return;
  net::HttpClientOptions options;
  options.connect_timeout = options.request_timeout = learn_interval;
  options.tls = {{}, {}, tls()};
  net::HttpClient client(peering_.context.executor, endpoints->front(), asked.name, options);
  const auto reply = co_await client.call({.method = "GET", .target = "/whitewater/members"});
  const auto rows = reply && reply->status == 200 ? status::parse_member_table(reply->body) : std::nullopt;
  if (!rows) co_return;
  learned_.clear();
  for (const status::MemberRow& row : *rows) learned_.insert(row.address);
}

std::string MemberGate::members_without_tls() const {
  std::string names;
  for (const core::Member& member : peering_.member->replica.node().configuration().members()) {
    const net::PeerLink* link = peering_.peers->link_to(member.id);
    if (member.id == peering_.node() || (link != nullptr && link->is_encrypted())) continue;
    names += (names.empty() ? "" : ", ") + member.name;
  }
  return names;
}

net::Awaitable<void> MemberGate::run() {
  const runtime::ReplicaLoop& replica = peering_.member->replica;
  while (true) {
    follow(replica.store());
    // A new leader may not have applied yet that an operator has opened the cluster.
    const auto wants_to_close = [&] {
      return replica.replica().is_leader() && !replica.store().are_peers_closed() &&
             !fsm_.is_held_open(unix_ms_now() / 1000);
    };
    // This is a separate statement to avoid an internal compiler error in GCC 16, which occurs when the temporary
    // string that members_without_tls() returns is in the same condition as the co_await below.
    const bool may_close = wants_to_close() && members_without_tls().empty();
    if (may_close && co_await peering_.member->replica.read_barrier()) {
      follow(replica.store());
      if (wants_to_close()) (void)co_await close();
    }
    if (judges_by_hosts()) co_await learn_members();
    co_await net::sleep_aligned(follow_interval);
  }
}

net::Awaitable<std::optional<api::Status>> MemberGate::propose(bool is_closed) {
  const auto outcome =
      co_await peering_.member->replica.write(net::now(), kv::encode_command(kv::ClosePeers{is_closed}));
  follow(peering_.member->replica.store());
  co_return service::refusal_in(outcome);
}

net::Awaitable<std::optional<api::Status>> MemberGate::close() {
  const std::string missing = members_without_tls();
  if (missing.empty()) co_return co_await propose(true);
  co_return api::Status{api::GrpcCode::failed_precondition,
                        "the cluster can close once every member uses TLS; still missing: " + missing};
}

net::Awaitable<std::optional<api::Status>> MemberGate::open() {
  if (auto refused = co_await propose(false)) co_return refused;
  const base::Instant give_up = net::now() + opening_limit;
  std::string missing;
  do {
    co_await net::sleep_for(4 * follow_interval);
    missing.clear();
    for (const status::MemberRow& row : co_await ask_all_rows(&peering_)) {
      const bool is_ready = row.role != status::MemberRole::unreachable && row.peer_tls != status::PeerTls::closed &&
                            row.peer_tls != status::PeerTls::opening;
      if (!is_ready) missing += (missing.empty() ? "" : ", ") + row.name;
    }
    if (missing.empty()) co_return std::nullopt;
  } while (net::now() < give_up);
  co_return api::Status{api::GrpcCode::failed_precondition,
                        "the cluster is open, but not ready for a rollback. These members are away, or have "
                        "peer_refuse_plain_text: " +
                            missing + ". Mend that, and run the command again"};
}

status::PeerTls MemberGate::state() const {
  if (!files_) return status::PeerTls::off;
  if (!may_dial_plain()) return status::PeerTls::closed;
  const kv::Store* store = peering_.member ? &peering_.member->replica.store() : nullptr;
  return store != nullptr && store->durable_applied_index() < store->closure_index() ? status::PeerTls::opening
                                                                                     : status::PeerTls::open;
}

status::DoctorInput::Security MemberGate::facts() const {
  status::DoctorInput::Security facts;
  facts.peer_tls = state();
  if (files_) facts.of_members = files_->state();
  if (net::now() - distrusted_at_ < distrust_shown) facts.distrust = distrust_;
  facts.held_open_s = fsm_.note().open_until_unix_s - unix_ms_now() / 1000;
  if (!peering_.member) return facts;
  facts.without_tls = members_without_tls();
  facts.has_auth = peering_.member->replica.store().auth().is_enabled();
  return facts;
}

}  // namespace whitewater::server
