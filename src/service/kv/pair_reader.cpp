#include "service/kv/pair_reader.hpp"

#include <limits>
#include <utility>

#include "api/message_size.hpp"
#include "api/response.hpp"
#include "service/damage.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

// How long PairReader::measure(), which computes the size of a Range response, may run before it yields to the reactor.
// One batch of keys takes only microseconds, unless many of them have changed since the requested revision.
constexpr base::Duration measuring_time_per_turn = base::microseconds(500);
// While memory is plentiful, this many batches of keys are combined into one chunk. That saves socket writes, each of
// which wakes up the client.
constexpr int roomy_steps = 4;

kv::PieceLimits piece_limits_of(const kv::RangeRequest& request, const PairLimits& limits) {
  const bool is_streamed = kv::is_read_in_order(request) && !limits.is_whole;
  return {.keys = keys_per_turn,
          .bytes = bytes_per_turn,
          .total_bytes = is_streamed ? std::numeric_limits<std::size_t>::max() : limits.sorted_bytes,
          .leaves_values = is_streamed && !request.range_end.empty()};
}

template <class Pair, class Projection = std::identity>
std::uint64_t encoded_bytes(std::span<const Pair> pairs, Projection head_of = {}) {
  std::uint64_t bytes = 0;
  for (const Pair& pair : pairs) bytes += api::range_pair_bytes(std::invoke(head_of, pair));
  return bytes;
}

}  // namespace

void add_located(api::EncodedPairs& pairs, const kv::Store& store, std::span<const kv::LocatedPair> located) {
  for (const kv::LocatedPair& pair : located) {
    const auto add = [&](std::size_t, std::string_view record) {
      pairs.add(pair.head, kv::decode_own_record(record).value);
    };
    if (pair.head.value_bytes == 0) {
      pairs.add(pair.head, {});
    } else if (!store.read_unpersisted(pair.record, add)) {
      pairs.add_unread(pair.head, pair.record);
    }
  }
}

PairReader::PairReader(ReplicaAccess& replica, net::MemoryShare& answers, kv::RangeRequest request, PairLimits limits,
                       base::Flow flow)
    : replica_(replica),
      flow_(flow),
      answers_(answers),
      memory_(answers),
      request_(std::move(request)),
      limits_(limits),
      read_(request_, piece_limits_of(request_, limits)) {}

net::Awaitable<PairReader::Refusal> PairReader::begin() {
  store_ = &replica_.store();
  const bool is_streamed = piece_limits_of(request_, limits_).leaves_values;
  while (true) {
    if (auto refused = step()) co_return refused;
    const bool has_begun = read_.is_done() || (read_.is_counted() && is_streamed);
    const auto unread_bytes = has_begun ? end_begin() : std::size_t{0};
    if (!unread_bytes) co_return unread_bytes.error();
    while (!memory_.try_hold_in_turn(read_.held_bytes() + *unread_bytes)) {
      if (!memory_.has_younger()) co_return api::to_status(api::Error::too_many_requests);
      co_await net::sleep_for(memory_pause);
    }
    if (has_begun) co_return std::nullopt;
    // Yield to the reactor between batches. A leader that read for a second without yielding would lose its leadership.
    co_await wait_for_read_slice(flow_);
  }
}

// The last step of begin(), which has just looked up the first keys of the range in the key index. Returns the
// additional bytes of memory that begin() must reserve.
// - If the whole result is small, the values are read now, and the function returns 0.
// - For a larger result, the function returns the size of the keys found so far and of their values. It discards their
//   index entries, which become invalid when the coroutine suspends.
boost::system::result<std::size_t, api::Status> PairReader::end_begin() {
  const std::size_t located_bytes = encoded_bytes(read_.located(), &kv::LocatedPair::head);
  is_in_memory_ = read_.is_done() && located_bytes <= bytes_per_turn;
  if (!is_in_memory_) {
    read_.rewind();
    return located_bytes;
  }
  try {
    store_->read_located(read_);
  } catch (const kv::StoreDamage&) {
    return refuse_for_damage();
  }
  is_short_ = read_.held_bytes() <= bytes_per_turn;
  return std::size_t{0};
}

net::Awaitable<boost::system::result<std::uint64_t, api::Status>> PairReader::measure(std::uint64_t bytes_max) {
  std::uint64_t total_bytes = encoded_bytes(std::span(read_.pairs()));
  base::Instant turn_end = net::now() + measuring_time_per_turn;
  while (!read_.is_done() && total_bytes <= bytes_max) {
    if (net::now() >= turn_end) {
      co_await wait_for_read_slice(flow_);
      turn_end = net::now() + measuring_time_per_turn;
    }
    if (auto refused = step()) co_return std::move(*refused);
    total_bytes += encoded_bytes(read_.located(), &kv::LocatedPair::head);
  }
  if (total_bytes > bytes_max) co_return api::to_status(kv::ErrorCode::response_too_large);
  has_more_ = read_.summary().more;
  if (!is_in_memory_) read_.rewind();
  co_return total_bytes;
}

net::Awaitable<boost::system::result<api::EncodedPairs, api::Status>> PairReader::take() {
  if (is_in_memory_) co_return take_from_memory();
  // The first chunk of the response need not wait for memory, because begin() has already reserved it.
  const bool has_room = taken_bytes_ == 0;
  if (!has_room) memory_.hold(0);
  while (!read_.is_done()) {
    co_await wait_for_read_slice(flow_);
    // Wait while the memory budget for responses is full. That happens when clients do not receive the data that was
    // sent to them.
    while (!has_room && answers_.is_full()) co_await net::sleep_for(memory_pause);
    const bool fits_cache = taken_bytes_ < store_->persisted_records()->cache_bytes_max() / 4 * 3;
    const int steps = answers_.held_bytes() < answers_.bytes_max() / 8 ? roomy_steps : 1;
    api::EncodedPairs pairs;
    for (int i = 0; i < steps && !read_.is_done() && pairs.size_bytes() < steps * bytes_per_turn; ++i) {
      if (auto refused = step()) co_return std::move(*refused);
      add_located(pairs, *store_, read_.located());
    }
    if (pairs.size_bytes() == 0) continue;
    if (!pin_) pin_ = store_->pin(read_.revision());
    pairs.read_from(pin_, fits_cache ? kv::Caching::fill : kv::Caching::no_fill);
    taken_bytes_ += pairs.size_bytes();
    memory_.hold(pairs.size_bytes());
    co_return pairs;
  }
  co_return api::EncodedPairs();
}

api::EncodedPairs PairReader::take_from_memory() {
  if (!read_.pairs().empty()) pairs_ = read_.take_pairs();
  api::EncodedPairs taken;
  for (std::size_t bytes = 0; next_ < pairs_.size() && bytes < bytes_per_turn; ++next_) {
    const kv::KeyValue pair = std::move(pairs_[next_]);
    bytes += size_bytes(pair);
    taken.add(kv::head_of(pair), pair.value);
  }
  return taken;
}

kv::RangeResponse PairReader::summary() const {
  kv::RangeResponse summary = read_.summary();
  summary.more = summary.more || has_more_;
  return summary;
}

std::string PairReader::encoded_end() const {
  std::string end;
  api::append_range_end(summary(), end);
  return end;
}

PairReader::Refusal PairReader::step() {
  if (is_given_up(*store_, replica_)) return refuse_for_damage();
  if (has_taken_too_long()) return api::to_status(kv::ErrorCode::compacted);
  try {
    if (const auto refused = store_->read_on(read_)) return api::to_status(*refused);
  } catch (const kv::StoreDamage&) {
    return refuse_for_damage();
  }
  return std::nullopt;
}

bool PairReader::has_taken_too_long() {
  const bool is_obsolete = store_ != &replica_.store() || read_.revision() < store_->compact_revision();
  if (read_.revision() == 0 || !is_obsolete) return false;
  if (!obsolete_since_) obsolete_since_ = net::now();
  return net::now() - *obsolete_since_ > limits_.obsolete_time;
}

}  // namespace whitewater::service
