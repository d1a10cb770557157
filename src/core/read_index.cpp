#include "core/read_index.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::core {

void ReadRounds::start(Index index) {
  WW_ASSERT(!waiting_.empty());
  if (running_.empty()) acks_.clear();
  running_.push_back({round_ + 1, index, std::exchange(waiting_, {})});
}

bool ReadRounds::on_ack(NodeId id, std::uint64_t round) {
  if (running_.empty() || round < running_.front().round || round > round_) return false;
  std::uint64_t& newest = acks_[id];
  newest = std::max(newest, round);
  return true;
}

bool ReadRounds::has_ack(NodeId id) const {
  const auto ack = acks_.find(id);
  return !running_.empty() && ack != acks_.end() && ack->second >= running_.front().round;
}

std::vector<ConfirmedRead> ReadRounds::finish() {
  WW_ASSERT(!running_.empty());
  const Batch& batch = running_.front();
  std::vector<ConfirmedRead> done;
  done.reserve(batch.reads.size());
  for (const ReadRequest& r : batch.reads) done.push_back({r, batch.index});
  running_.pop_front();
  return done;
}

std::vector<ReadRequest> ReadRounds::take_all() {
  std::vector<ReadRequest> all;
  for (const Batch& batch : running_) all.insert(all.end(), batch.reads.begin(), batch.reads.end());
  all.insert(all.end(), waiting_.begin(), waiting_.end());
  running_.clear();
  waiting_.clear();
  return all;
}

}  // namespace whitewater::core
