#include "net/http2/reconnects.hpp"

namespace whitewater::net {
namespace {

constexpr base::Duration reconnect_time = base::seconds(1);
// The longest time for which a reconnecting client is kept waiting. It is below the 20 s after which a gRPC channel
// abandons the connection and starts to back off before each new attempt.
constexpr base::Duration wait_max = base::seconds(15);

}  // namespace

struct Reconnects::Wait {
  base::Instant expected_until;
  std::size_t expected = 0;
  bool is_doubtful = false;
};

void Reconnects::expect(const std::string& address, base::Instant now) {
  const std::lock_guard lock(mutex_);
  std::erase_if(expected_, [&](const auto& item) { return item.second->expected_until <= now; });
  std::shared_ptr<Wait>& wait = expected_[address];
  if (!wait || wait->is_doubtful) wait = std::make_shared<Wait>();
  wait->expected_until = now + reconnect_time;
  ++wait->expected;
}

std::shared_ptr<const Reconnects::Wait> Reconnects::on_connection(const std::string& address, base::Instant now) {
  const std::lock_guard lock(mutex_);
  const auto found = expected_.find(address);
  if (found == expected_.end() || found->second->expected_until <= now) return nullptr;
  Wait& wait = *found->second;
  wait.is_doubtful |= wait.expected == 0;
  if (wait.is_doubtful) return nullptr;
  --wait.expected;
  return found->second;
}

bool Reconnects::lasts(const Wait& wait, base::Instant since, base::Instant now) const {
  const std::lock_guard lock(mutex_);
  return !wait.is_doubtful && since > ended_at_ && now - since < wait_max;
}

void Reconnects::end_all(base::Instant now) {
  const std::lock_guard lock(mutex_);
  expected_.clear();
  ended_at_ = now;
}

}  // namespace whitewater::net
