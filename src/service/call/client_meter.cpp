#include "service/call/client_meter.hpp"

#include <functional>
#include <string_view>
#include <utility>

#include "service/guard.hpp"

namespace whitewater::service {
namespace {

// A periodic cleanup removes closed connections from `connections_`. An extra cleanup runs if the map grows fast, but
// only after at least this many new entries.
constexpr std::size_t closed_connections_min = 1024;
// An anonymous connection gets its own line in the statistics if it has more than 1/listed_part of the member's calls,
// bytes or watches.
constexpr std::uint64_t listed_part = 10;

// Returns a hash of `name` that is never zero.
std::uint64_t number_for(std::string_view name) { return std::hash<std::string_view>()(name) | 1U; }

bool stands_out(const status::ClientCounts& own, const status::ClientCounts& all) {
  return own.all_calls() * listed_part > all.all_calls() || own.all_bytes() * listed_part > all.all_bytes() ||
         own.watches * listed_part > all.watches;
}

}  // namespace

void ClientMeter::Connection::take_traffic() {
  const net::Traffic now = origin->traffic;
  counts.received_bytes += now.received_bytes - counted.received_bytes;
  counts.sent_bytes += now.sent_bytes - counted.sent_bytes;
  counts.refusals += now.refusals - counted.refusals;
  counted = now;
}

void ClientMeter::on_call(Caller& caller, status::CallKind kind) {
  if (!caller.origin) return;
  if (connections_.size() > 2 * open_count_ + closed_connections_min) forget_closed();
  const auto [place, is_new] = connections_.try_emplace(caller.origin.get());
  Connection& connection = place->second;
  if (is_new) connection.origin = caller.origin;
  if (is_new || caller.token != connection.token) identify(connection, caller);
  ++(connection.counts.calls.*kind);
  caller.flow = {connection.client, reinterpret_cast<std::uintptr_t>(caller.origin.get())};
}

std::string_view ClientMeter::name_of(const Caller& caller) const {
  const auto found = connections_.find(caller.origin.get());
  return found != connections_.end() ? std::string_view(found->second.name) : std::string_view();
}

// Updates the name under which the connection is counted. The name can change, because a proxy may send the calls of
// several users over one connection.
void ClientMeter::identify(Connection& connection, const Caller& caller) {
  const std::string_view user = host_.guard().user_of_token(caller.token);
  connection.token = user.empty() ? std::string_view() : std::string_view(caller.token);
  const std::string_view proved = user.empty() ? std::string_view(caller.origin->common_name) : user;
  const std::string_view name = proved.substr(0, status::ClientName::text_bytes_max);
  if (name == connection.name) return;
  if (connection.counts.all_calls() != 0) {
    connection.take_traffic();
    report(connection);
  }
  connection.name = name;
  connection.client = name.empty() ? 0 : number_for(name);
}

void ClientMeter::report(Connection& connection, std::uint16_t port) {
  busy_.add({connection.name, connection.origin->address, port}, std::exchange(connection.counts, {}));
}

void ClientMeter::forget_closed() {
  boost::unordered::erase_if(connections_, [this](auto& one) {
    Connection& connection = one.second;
    if (!connection.is_closed()) return false;
    connection.take_traffic();
    report(connection);
    return true;
  });
  open_count_ = connections_.size();
}

void ClientMeter::add_watches(const Caller& caller, std::size_t count) {
  const auto found = connections_.find(caller.origin.get());
  if (found != connections_.end()) found->second.counts.watches += count;
}

void ClientMeter::end_sample(base::Duration length) {
  forget_closed();
  status::ClientCounts all;
  for (auto& [origin, connection] : connections_) {
    connection.take_traffic();
    connection.counts.connections = 1;
    all += connection.counts;
  }
  for (auto& [origin, connection] : connections_) {
    report(connection, connection.name.empty() && stands_out(connection.counts, all) ? origin->port : 0);
  }
  busy_.end_sample(length);
}

ClientMeter::OpenStream::OpenStream(ClientMeter& meter, const Caller& caller)
    : meter_(meter),
      owner_(caller.flow.client != 0 || !caller.origin ? caller.flow.client : number_for(caller.origin->address)) {
  const bool is_modest = ++meter_.streams_[owner_] <= modest_streams_max;
  is_admitted_ = is_modest || is_member(caller) || meter_.share_ == nullptr || meter_.share_->has_spare_room();
}

ClientMeter::OpenStream::~OpenStream() {
  const auto count = meter_.streams_.find(owner_);
  if (--count->second == 0) meter_.streams_.erase(count);
}

}  // namespace whitewater::service
