#include "net/silent_connections.hpp"

#include "base/assert.hpp"
#include "net/refusals.hpp"
#include "net/socket_util.hpp"

namespace whitewater::net {

SilentConnections::SilentConnections(std::size_t count_max, base::SharedCount& evicted_count)
    : count_max_(count_max), evicted_count_(evicted_count) {
  WW_ASSERT(count_max > 0);
}

SilentConnections::~SilentConnections() { WW_ASSERT(entries_.empty()); }

void SilentConnections::end_all() {
  for (Entry* entry : entries_) abort_connection(entry->socket_);
}

SilentConnections::Entry::Entry(SilentConnections& owner, TcpSocket& socket) : owner_(owner), socket_(socket) {
  if (owner.entries_.size() >= owner.count_max_) owner.entries_.front()->evict();
  place_ = owner.entries_.insert(owner.entries_.end(), this);
}

SilentConnections::Entry::~Entry() {
  if (is_listed_) owner_.entries_.erase(place_);
}

void SilentConnections::Entry::evict() {
  ++owner_.evicted_count_;
  ++count_of(RefusalKind::connection_silent);
  owner_.entries_.erase(place_);
  is_listed_ = false;
  abort_connection(socket_);
}

}  // namespace whitewater::net
