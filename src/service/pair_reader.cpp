#include "service/pair_reader.hpp"

#include <limits>
#include <utility>
#include "service/read_pacer.hpp"

namespace whitewater::service {
namespace {

std::size_t bytes_max_of(const kv::RangeRequest& request, const PairLimits& limits) {
  return kv::is_read_in_order(request) ? std::numeric_limits<std::size_t>::max() : limits.sorted_bytes;
}

}  // namespace

PairReader::PairReader(ReplicaAccess& replica, net::MemoryShare& answers, kv::RangeRequest request, PairLimits limits)
    : replica_(replica),
      answers_(answers),
      memory_(answers),
      request_(std::move(request)),
      limits_(limits),
      read_(request_, {.keys = keys_per_turn, .bytes = bytes_per_turn, .total_bytes = bytes_max_of(request_, limits)}) {
}

net::Awaitable<PairReader::Refusal> PairReader::begin() {
  store_ = &replica_.store();
  while (true) {
    if (auto refused = step()) co_return refused;
    while (!memory_.try_hold(read_.held_bytes())) {
      if (!memory_.has_younger()) co_return api::to_status(api::Error::too_many_requests);
      co_await net::sleep_for(memory_pause);
    }
    if (read_.is_done() || (read_.is_counted() && kv::is_read_in_order(request_))) co_return std::nullopt;
    // A leader that reads for a second without a break loses its leadership.
    co_await wait_for_read_slice();
  }
}

net::Awaitable<boost::system::result<std::uint64_t, api::Status>> PairReader::measure(PairBytes pair_bytes,
                                                                                      std::uint64_t bytes_max) {
  std::uint64_t total_bytes = 0;
  std::size_t measured = 0;
  bool is_kept = true;
  while (true) {
    const std::vector<kv::KeyValue>& pairs = read_.pairs();
    for (; measured < pairs.size(); ++measured) total_bytes += pair_bytes(pairs[measured]);
    if (total_bytes > bytes_max) co_return api::to_status(kv::ErrorCode::response_too_large);
    if (read_.is_done()) break;
    is_kept = is_kept && read_.held_bytes() <= limits_.kept_bytes && memory_.try_hold(read_.held_bytes());
    if (!is_kept) {
      (void)read_.take_pairs();
      measured = 0;
      memory_.hold(0);
    }
    co_await wait_for_read_slice();
    if (auto refused = step()) co_return std::move(*refused);
  }
  if (!is_kept) read_.rewind();
  memory_.hold(read_.held_bytes());
  co_return total_bytes;
}

net::Awaitable<boost::system::result<std::span<const kv::KeyValue>, api::Status>> PairReader::take() {
  for (; begin_ < next_; ++begin_) pairs_[begin_] = {};
  while (next_ == pairs_.size()) {
    std::vector<kv::KeyValue>().swap(pairs_);
    begin_ = next_ = 0;
    if (read_.pairs().empty()) {
      memory_.hold(0);
      if (read_.is_done()) co_return std::span<const kv::KeyValue>();
      co_await wait_for_read_slice();
      // Clients that do not take what is on its way to them fill the memory.
      while (answers_.is_full()) co_await net::sleep_for(memory_pause);
      if (auto refused = step()) co_return std::move(*refused);
    }
    memory_.hold(read_.held_bytes());
    pairs_ = read_.take_pairs();
  }
  for (std::size_t bytes = 0; next_ < pairs_.size() && bytes < bytes_per_turn; ++next_)
    bytes += size_bytes(pairs_[next_]);
  co_return std::span(pairs_).subspan(begin_, next_ - begin_);
}

PairReader::Refusal PairReader::step() {
  if (has_taken_too_long()) return api::to_status(kv::ErrorCode::compacted);
  if (const auto refused = store_->read_on(read_)) return api::to_status(*refused);
  return std::nullopt;
}

bool PairReader::has_taken_too_long() {
  const bool is_obsolete = store_ != &replica_.store() || read_.revision() < store_->compact_revision();
  if (read_.revision() == 0 || !is_obsolete) return false;
  if (!obsolete_since_) obsolete_since_ = net::now();
  return net::now() - *obsolete_since_ > limits_.obsolete_time;
}

}  // namespace whitewater::service
