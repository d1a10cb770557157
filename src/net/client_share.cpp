#include "net/client_share.hpp"

#include <algorithm>
#include <atomic>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

// The memory that a new client needs for one TLS connection with a few streams.
constexpr std::size_t newcomer_bytes = 128UL << 10;
constexpr std::size_t few_watches_bytes = 32UL << 10;
constexpr std::size_t modest_connections_max = 64;
// A connection counts as small ("modest") if it holds at most 1/64 of the clients' memory budget.
constexpr std::size_t modest_parts = 64;

std::string client_name(const Origin* origin) {
  if (origin == nullptr || origin->address.empty()) return "a local process";
  return origin->common_name.empty() ? origin->address : origin->address + " (" + origin->common_name + ")";
}

// Returns the key under which a client's connections are grouped: the common name of its certificate, or else its
// address. A common name gets a leading space so that it cannot collide with an address.
std::string group_key(const Origin* origin) {
  if (origin == nullptr) return {};
  return origin->common_name.empty() ? origin->address : " " + origin->common_name;
}

}  // namespace

struct ClientShare::Connection {
  Connection(ClientShare& in, std::shared_ptr<const Origin> of, Groups::iterator at)
      : share(in), origin(std::move(of)), group(at) {}
  ~Connection() {
    WW_ASSERT(bytes == 0);
    WW_ASSERT(call_bytes == 0);
    const std::scoped_lock lock(share.mutex_);
    --group->second.connections;
    if (group->second.connections == 0) share.groups_.erase(group);
    // Erase the map entry only if it has expired. Another thread may have created a new Connection for the same origin
    // in the meantime.
    const auto listed = share.connections_.find(origin.get());
    if (listed != share.connections_.end() && listed->second.expired()) share.connections_.erase(listed);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  ClientShare& share;
  const std::shared_ptr<const Origin> origin;
  const Groups::iterator group;
  base::SharedCount bytes;
  base::SharedCount call_bytes;
  base::SharedCount watch_bytes;
  std::atomic<bool> is_dismissed = false;
};

ClientShare::~ClientShare() {
  WW_ASSERT_MSG(held_bytes() == 0, "every part gives its bytes back");
  WW_ASSERT(groups_.empty());
}

bool ClientShare::admits(const Connection& connection, Use use, std::size_t more_bytes) const {
  const std::size_t total_bytes = held_bytes() + more_bytes;
  if (is_below(total_bytes, 3, 4)) return true;
  const std::size_t bound = bytes_max();
  if (connection.origin && connection.origin->is_member) return true;
  const std::size_t modest = bound / modest_parts;
  if (use == Use::call) {
    return connection.call_bytes == 0 || (total_bytes <= bound && connection.call_bytes + more_bytes <= modest);
  }
  if (connection.bytes + more_bytes > modest) return false;
  if (total_bytes <= bound / 8 * 7) return true;
  if (total_bytes > bound / 16 * 15) return false;
  const Group& group = connection.group->second;
  if (group.bytes + more_bytes <= bound / 8) return true;
  // This client exceeds its 1/8 of the memory budget. Check again without its watches. Programs behind one address
  // count as one client, and a watch leak in one of them must not lock out the others.
  const std::size_t of_watches = group.bytes_by_use[static_cast<std::size_t>(Use::watches)];
  const bool has_few_watches = use != Use::watches || connection.watch_bytes + more_bytes <= few_watches_bytes;
  return has_few_watches && group.bytes + more_bytes <= bound / 8 + of_watches && total_bytes <= bound / 32 * 29;
}

bool ClientShare::is_exhausted() const { return held_bytes() + newcomer_bytes > bytes_max() / 16 * 15; }

std::string ClientShare::describe_largest() const {
  const std::scoped_lock lock(mutex_);
  const auto largest =
      std::ranges::max_element(groups_, {}, [](const auto& one) -> std::size_t { return one.second.bytes; });
  if (largest == groups_.end()) return {};
  const Group& group = largest->second;
  const auto size = [&](Use use) {
    return std::to_string(group.bytes_by_use[static_cast<std::size_t>(use)] >> 10) + " KiB";
  };
  return group.name + ", with " + std::to_string(group.connections) + " connections (" + size(Use::connection) +
         "), calls (" + size(Use::call) + "), streams (" + size(Use::stream) + ") and watches (" + size(Use::watches) +
         ")";
}

// The caller releases the returned pointers after the mutex is unlocked. That matters because the destructor of a
// Connection locks the same mutex.
std::vector<std::pair<std::size_t, std::shared_ptr<ClientShare::Connection>>> ClientShare::open_connections() const {
  std::vector<std::pair<std::size_t, std::shared_ptr<Connection>>> open;
  const std::scoped_lock lock(mutex_);
  open.reserve(connections_.size());
  for (const auto& [origin, known] : connections_) {
    if (auto connection = known.lock()) open.emplace_back(std::size_t{connection->bytes}, connection);
  }
  return open;
}

std::size_t ClientShare::modest_bytes() const {
  const std::size_t bound = bytes_max() / modest_parts;
  std::size_t sum = 0;
  for (const auto& [bytes, connection] : open_connections()) sum += bytes <= bound ? bytes : 0;
  return sum;
}

std::size_t ClientShare::dismiss_overdraft(base::Instant now) {
  std::size_t overdraft_bytes = account_.overdraft_bytes();
  if (overdraft_bytes == 0) return 0;
  auto open = open_connections();
  std::ranges::sort(open, std::greater(), [](const auto& one) { return one.first; });
  std::size_t count = 0;
  for (const auto& [bytes, connection] : open) {
    if (overdraft_bytes == 0) break;
    overdraft_bytes -= std::min(overdraft_bytes, bytes);
    if (!connection->is_dismissed.exchange(true)) on_evicted(connection->origin.get(), now, true);
    ++count;
  }
  return count;
}

bool ClientShare::Part::is_dismissed() const { return connection_ && connection_->is_dismissed; }

bool ClientShare::Part::is_one_of_many() const {
  return connection_ && connection_->group->second.connections > modest_connections_max;
}

void ClientShare::on_evicted(const Origin* origin, base::Instant now, bool is_dismissed) {
  const std::scoped_lock lock(mutex_);
  evictions_ = {evictions_.count + 1, client_name(origin), now, is_dismissed};
}

ClientShare::Evictions ClientShare::evictions() const {
  const std::scoped_lock lock(mutex_);
  return evictions_;
}

std::shared_ptr<ClientShare::Connection> ClientShare::connection_of(const std::shared_ptr<const Origin>& origin) {
  const std::scoped_lock lock(mutex_);
  std::weak_ptr<Connection>& known = connections_[origin.get()];
  if (auto open = known.lock()) return open;
  const auto group = groups_.try_emplace(group_key(origin.get())).first;
  group->second.name = client_name(origin.get());
  ++group->second.connections;
  auto made = std::make_shared<Connection>(*this, origin, group);
  known = made;
  return made;
}

ClientShare::Part::Part(ClientShare* share, const std::shared_ptr<const Origin>& origin, Use use)
    : connection_(share != nullptr ? share->connection_of(origin) : nullptr), use_(use) {}

bool ClientShare::Part::try_hold(std::size_t bytes) {
  if (connection_ && bytes > bytes_ && !connection_->share.admits(*connection_, use_, bytes - bytes_)) return false;
  hold(bytes);
  return true;
}

void ClientShare::Part::hold(std::size_t bytes) {
  if (!connection_ || bytes == bytes_) return;
  // If `bytes` is less than `bytes_`, the unsigned difference wraps around. Adding it to the counters below then wraps
  // too, which subtracts the right amount.
  const std::size_t more_bytes = bytes - bytes_;
  bytes_ = bytes;
  connection_->share.account_.held_bytes += more_bytes;
  connection_->bytes += more_bytes;
  if (use_ == Use::call) connection_->call_bytes += more_bytes;
  if (use_ == Use::watches) connection_->watch_bytes += more_bytes;
  Group& group = connection_->group->second;
  group.bytes += more_bytes;
  group.bytes_by_use[static_cast<std::size_t>(use_)] += more_bytes;
}

bool ClientShare::Part::change_use(Use use) {
  const std::size_t bytes = bytes_;
  hold(0);
  use_ = use;
  const bool fits = try_hold(bytes);
  hold(bytes);
  return fits;
}

}  // namespace whitewater::net
