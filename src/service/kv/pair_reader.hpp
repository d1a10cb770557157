// PairReader: the pairs of an answer to a range request, in pieces and all at one revision, whatever is written,
// compacted or installed meanwhile. Damage refuses the rest. A long answer in key order is never in memory as a whole: the index tells its size,
// and its values are read as its client takes them. Owned by whoever writes the answer; the replica's thread.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>

#include "api/encoded_pairs.hpp"
#include "api/errors.hpp"
#include "base/result.hpp"
#include "kv/range_read.hpp"
#include "net/memory_share.hpp"
#include "service/host.hpp"

namespace whitewater::service {

// What is read or encoded without a break. The writes of other clients wait for it at each of their steps.
inline constexpr std::size_t keys_per_turn = 200;
inline constexpr std::size_t bytes_per_turn = 64UL << 10;
inline constexpr base::Duration memory_pause = base::milliseconds(20);
// Of an answer that is in memory as a whole, however much memory there is.
inline constexpr std::size_t whole_answer_bytes_max = 1UL << 30;

// What a read may answer now, if its answer is in memory as a whole. The rest of the share is for other answers.
[[nodiscard]] inline std::size_t read_answer_bytes_max(const net::MemoryShare& answers) {
  return std::min(answers.bytes_max() / 8 * 7, whole_answer_bytes_max);
}

struct PairLimits {
  std::size_t sorted_bytes = whole_answer_bytes_max;  // as they are in memory, of pairs that have to be sorted
  // How long a read may keep what a compaction or a snapshot has made obsolete.
  base::Duration obsolete_time = base::seconds(600);
  bool is_whole = false;  // begin() reads all pairs, as if they had to be sorted
};

// Adds the pairs that a read has just located in `store`. The values that only its backend has stay unread.
void add_located(api::EncodedPairs& pairs, const kv::Store& store, std::span<const kv::LocatedPair> located);

class PairReader {
 public:
  // `replica` and `answers`, which counts what the reader holds, outlive it. The request has passed check_request.
  PairReader(ReplicaAccess& replica, net::MemoryShare& answers, kv::RangeRequest request, PairLimits limits,
             base::Flow flow = {});
  PairReader(const PairReader&) = delete;
  PairReader& operator=(const PairReader&) = delete;

  using Refusal = std::optional<api::Status>;
  // Reads the first piece, or everything where the pairs have to be sorted.
  net::Awaitable<Refusal> begin();
  // After begin(): all pairs are in memory, and few enough for one piece.
  [[nodiscard]] bool is_short() const { return is_short_; }
  // Of an answer that is short or whole.
  [[nodiscard]] kv::RangeResponse take_response() { return read_.take_response(); }

  // What all pairs take in protobuf, which gRPC states first. Before take(); refused beyond `bytes_max`.
  net::Awaitable<boost::system::result<std::uint64_t, api::Status>> measure(std::uint64_t bytes_max);
  // The next pairs; none when all were taken.
  net::Awaitable<boost::system::result<api::EncodedPairs, api::Status>> take();
  // The response without its pairs. `more` is known after measure(), or when all were taken.
  [[nodiscard]] kv::RangeResponse summary() const;
  // Its fields behind the pairs.
  [[nodiscard]] std::string encoded_end() const;

 private:
  [[nodiscard]] Refusal step();
  [[nodiscard]] boost::system::result<std::size_t, api::Status> end_begin();
  [[nodiscard]] api::EncodedPairs take_from_memory();
  [[nodiscard]] bool has_taken_too_long();

  ReplicaAccess& replica_;
  base::Flow flow_;
  net::MemoryShare& answers_;
  net::MemoryShare::QueuedPart memory_;
  kv::RangeRequest request_;
  PairLimits limits_;
  const kv::Store* store_ = nullptr;  // of the first piece; another may have taken its place
  kv::RangeRead read_;
  std::shared_ptr<const kv::RecordSource> pin_;  // of its revision, for the pairs that were taken
  std::optional<base::Instant> obsolete_since_;
  bool is_short_ = false;
  bool has_more_ = false;  // as measure() has found
  bool is_in_memory_ = false;
  std::vector<kv::KeyValue> pairs_;  // if so: taken from `read_`
  std::size_t next_ = 0;             // of them
  std::size_t taken_bytes_ = 0;
};

}  // namespace whitewater::service
