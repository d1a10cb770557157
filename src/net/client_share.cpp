#include "net/client_share.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::net {
namespace {

constexpr std::size_t newcomer_bytes = 128UL << 10;  // a connection with TLS and a few streams

std::string client_name(const Origin* origin) {
  if (origin == nullptr || origin->address.empty()) return "a local process";
  return origin->common_name.empty() ? origin->address : origin->address + " (" + origin->common_name + ")";
}

}  // namespace

struct ClientShare::Connection {
  Connection(ClientShare& in, std::shared_ptr<const Origin> of, Addresses::iterator at)
      : share(in), origin(std::move(of)), address(at) {}
  ~Connection() {
    WW_ASSERT(bytes == 0);
    WW_ASSERT(call_bytes == 0);
    const std::scoped_lock lock(share.mutex_);
    if (--address->second.connections == 0) share.addresses_.erase(address);
    // Another thread may have made a new one for the same origin meanwhile.
    const auto listed = share.connections_.find(origin.get());
    if (listed != share.connections_.end() && listed->second.expired()) share.connections_.erase(listed);
  }
  Connection(const Connection&) = delete;
  Connection& operator=(const Connection&) = delete;

  ClientShare& share;
  const std::shared_ptr<const Origin> origin;
  const Addresses::iterator address;
  base::SharedCount bytes;
  base::SharedCount call_bytes;
};

ClientShare::~ClientShare() {
  WW_ASSERT_MSG(held_bytes_ == 0, "every part gives its bytes back");
  WW_ASSERT(addresses_.empty());
}

bool ClientShare::admits(const Connection& connection, Use use, std::size_t more_bytes) const {
  const std::size_t total_bytes = held_bytes_ + more_bytes;
  if (total_bytes <= bytes_max_ / 4 * 3) return true;
  if (connection.origin && connection.origin->is_member) return true;
  const std::size_t modest_bytes = bytes_max_ / 64;
  if (use == Use::call) {
    return connection.call_bytes == 0 ||
           (total_bytes <= bytes_max_ && connection.call_bytes + more_bytes <= modest_bytes);
  }
  if (connection.bytes + more_bytes > modest_bytes) return false;
  if (total_bytes <= bytes_max_ / 8 * 7) return true;
  return total_bytes <= bytes_max_ / 16 * 15 && connection.address->second.bytes + more_bytes <= bytes_max_ / 8;
}

bool ClientShare::is_exhausted() const { return held_bytes_ + newcomer_bytes > bytes_max_ / 16 * 15; }

std::string ClientShare::describe_largest() const {
  const std::scoped_lock lock(mutex_);
  const auto largest =
      std::ranges::max_element(addresses_, {}, [](const auto& one) -> std::size_t { return one.second.bytes; });
  if (largest == addresses_.end()) return {};
  const Address& address = largest->second;
  const auto size = [&](Use use) {
    return std::to_string(address.bytes_by_use[static_cast<std::size_t>(use)] >> 10) + " KiB";
  };
  return address.name + ", with " + std::to_string(address.connections) + " connections (" + size(Use::connection) +
         "), calls (" + size(Use::call) + "), streams (" + size(Use::stream) + ") and watches (" + size(Use::watches) +
         ")";
}

void ClientShare::on_evicted(const Origin* origin, base::Instant now) {
  const std::scoped_lock lock(mutex_);
  evictions_ = {evictions_.count + 1, client_name(origin), now};
}

ClientShare::Evictions ClientShare::evictions() const {
  const std::scoped_lock lock(mutex_);
  return evictions_;
}

std::shared_ptr<ClientShare::Connection> ClientShare::connection_of(const std::shared_ptr<const Origin>& origin) {
  const std::scoped_lock lock(mutex_);
  std::weak_ptr<Connection>& known = connections_[origin.get()];
  if (auto open = known.lock()) return open;
  const auto address = addresses_.try_emplace(origin ? origin->address : std::string()).first;
  address->second.name = client_name(origin.get());
  ++address->second.connections;
  auto made = std::make_shared<Connection>(*this, origin, address);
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
  const std::size_t more_bytes = bytes - bytes_;  // wraps around when the part shrinks, and so do the sums
  bytes_ = bytes;
  connection_->share.held_bytes_ += more_bytes;
  connection_->bytes += more_bytes;
  if (use_ == Use::call) connection_->call_bytes += more_bytes;
  Address& address = connection_->address->second;
  address.bytes += more_bytes;
  address.bytes_by_use[static_cast<std::size_t>(use_)] += more_bytes;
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
