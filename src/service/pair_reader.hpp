// PairReader: the pairs of an answer to a range request, in pieces and all at one revision, whatever is written,
// compacted or installed meanwhile. A long answer in key order is never in memory as a whole: its pairs are read as its
// client takes them. Owned by the coroutine that writes the answer; reactor thread. Knows no encoding.
#pragma once

#include <boost/system/result.hpp>
#include <cstdint>
#include <optional>
#include <span>

#include "api/errors.hpp"
#include "kv/range_read.hpp"
#include "net/memory_share.hpp"
#include "service/host.hpp"

namespace whitewater::service {

// What is read or encoded without a break. The writes of other clients wait for it at each of their steps.
inline constexpr std::size_t keys_per_turn = 200;
inline constexpr std::size_t bytes_per_turn = 64UL << 10;
inline constexpr base::Duration memory_pause = base::milliseconds(20);

struct PairLimits {
  std::size_t sorted_bytes = 64UL << 20;  // as they are in memory, of pairs that have to be sorted
  std::size_t kept_bytes = 8UL << 20;     // of pairs that are kept instead of being read twice
  // How long a read may keep what a compaction or a snapshot has made obsolete.
  base::Duration obsolete_time = base::seconds(600);
};

class PairReader {
 public:
  // `replica` and `answers`, which counts what the reader holds, outlive it. The request has passed check_request.
  PairReader(ReplicaAccess& replica, net::MemoryShare& answers, kv::RangeRequest request, PairLimits limits);
  PairReader(const PairReader&) = delete;
  PairReader& operator=(const PairReader&) = delete;

  using Refusal = std::optional<api::Status>;
  // Reads the first piece, or everything where the pairs have to be sorted.
  net::Awaitable<Refusal> begin();
  // All pairs are in memory.
  [[nodiscard]] bool is_complete() const { return read_.is_done(); }
  [[nodiscard]] std::size_t held_bytes() const { return read_.held_bytes(); }
  [[nodiscard]] kv::RangeResponse take_response() { return read_.take_response(); }

  // What all pairs take together, for an encoding that states its size first. Before take(); refused beyond `bytes_max`.
  using PairBytes = std::size_t (*)(const kv::KeyValue& pair);
  net::Awaitable<boost::system::result<std::uint64_t, api::Status>> measure(PairBytes pair_bytes,
                                                                            std::uint64_t bytes_max);
  // The next pairs, valid until the next call; none when all were taken.
  net::Awaitable<boost::system::result<std::span<const kv::KeyValue>, api::Status>> take();
  // The response without its pairs. `more` is known after measure(), or when all were taken.
  [[nodiscard]] kv::RangeResponse summary() const { return read_.summary(); }

 private:
  [[nodiscard]] Refusal step();
  [[nodiscard]] bool has_taken_too_long();

  ReplicaAccess& replica_;
  net::MemoryShare& answers_;
  net::MemoryShare::Part memory_;
  kv::RangeRequest request_;
  PairLimits limits_;
  const kv::Store* store_ = nullptr;  // of the first piece; another may have taken its place
  kv::RangeRead read_;
  std::optional<base::Instant> obsolete_since_;
  std::vector<kv::KeyValue> pairs_;  // taken from `read_`
  std::size_t begin_ = 0;            // of those that were given out last
  std::size_t next_ = 0;             // behind them
};

}  // namespace whitewater::service
