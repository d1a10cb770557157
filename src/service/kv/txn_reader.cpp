#include "service/kv/txn_reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "kv/command_codec.hpp"
#include "kv/txn.hpp"
#include "service/damage.hpp"
#include "service/kv/pair_reader.hpp"
#include "service/kv/read_pacer.hpp"

namespace whitewater::service {
namespace {

constexpr std::size_t waiting_answers_max = 1024;
// An upper bound for the ratio of a key-value pair's size in memory to the size of its record in the store. The bound
// holds even for an empty key and value.
constexpr std::uint64_t pair_bytes_per_record_byte = 3;

bool is_too_large(const kv::CommandResponse& response) {
  const auto* refusal = std::get_if<kv::ErrorCode>(&response);
  return refusal != nullptr && *refusal == kv::ErrorCode::response_too_large;
}

// Reads the next batch of key-value pairs for the response to `txn`. Returns false if the store is damaged.
bool try_to_read(const ReplicaAccess& replica, kv::Txn& txn, std::size_t bytes_max) {
  if (replica.is_store_damaged()) return false;
  try {
    txn.read_some({.keys = keys_per_turn, .bytes = bytes_per_turn, .total_bytes = bytes_max});
    return true;
  } catch (const kv::StoreDamage&) {
    return false;
  }
}

}  // namespace

// Holds a position in the queue of large responses. The destructor gives up the position and wakes the response at the
// front.
class TxnReader::Place {
 public:
  Place(std::list<net::Event>& queue, const net::Executor& executor)
      : queue_(queue), own_(queue.emplace(queue.end(), executor)) {}
  ~Place() {
    queue_.erase(own_);
    if (!queue_.empty()) queue_.front().notify();
  }
  Place(const Place&) = delete;
  Place& operator=(const Place&) = delete;

  [[nodiscard]] bool is_first() const { return own_ == queue_.begin(); }
  net::Awaitable<void> wait() { return own_->wait(); }

 private:
  std::list<net::Event>& queue_;
  std::list<net::Event>::iterator own_;
};

net::Awaitable<TxnReader::Outcome> TxnReader::run(const ReplicaAccess* replica, std::shared_ptr<kv::Txn> txn,
                                                  Purpose purpose, base::Flow flow) {
  const bool must_finish = purpose == Purpose::answer_to_write;
  std::optional<net::MemoryShare::QueuedPart> memory(std::in_place, answers_);
  std::optional<Place> place;
  std::size_t reserved_bytes = 0;
  while (true) {
    if (!try_to_read(*replica, *txn, bytes_max(purpose))) co_return refuse_for_damage();
    const bool is_small = txn->held_bytes() <= net::MemoryShare::small_bytes_max;
    const bool fits = memory->try_hold_in_turn(std::max(txn->held_bytes(), reserved_bytes)) || is_small;
    if (txn->is_refused() || (txn->is_done() && fits)) co_return txn->take_response();
    if (!is_small && !place) {
      if (!must_finish && queue_.size() >= waiting_answers_max) co_return api::to_status(api::Error::too_many_requests);
      place.emplace(queue_, co_await boost::asio::this_coro::executor);
    }
    if (is_small || (fits && place->is_first())) {
      co_await wait_for_read_slice(flow);
      continue;
    }
    // This large response must wait, either for memory or for another large response. Free what has been read so far.
    // The read starts over later, with twice as much memory reserved. Doubling keeps the number of restarts small.
    reserved_bytes = std::max(txn->held_bytes(), std::min(2 * txn->held_bytes(), write_bytes_max()));
    txn->rewind();
    memory.reset();
    while (!place->is_first()) co_await place->wait();
    while (!memory.emplace(answers_).try_hold(reserved_bytes)) {
      memory.reset();
      reserved_bytes = std::min(reserved_bytes, bytes_max(purpose));
      co_await net::sleep_for(memory_pause);
    }
  }
}

net::Awaitable<TxnReader::Outcome> TxnReader::read(const ReplicaAccess* replica, kv::TxnRequest request,
                                                   base::Flow flow) {
  auto response = co_await run(replica, replica->store().begin_read(std::move(request)), Purpose::read, flow);
  if (!response) co_return response;
  if (const auto* refused = std::get_if<kv::ErrorCode>(&*response)) co_return api::to_status(*refused);
  co_return std::move(*response);
}

std::size_t TxnReader::bytes_max(Purpose purpose) const {
  if (purpose == Purpose::read) return read_answer_bytes_max(answers_);
  // Before a write is proposed, a trial read checks that its response would fit into three quarters of the memory
  // budget. The last quarter is headroom, because other clients may add data before the write is applied.
  const std::size_t checked_bytes = std::min(answers_.bytes_max() / 4 * 3, whole_answer_bytes_max);
  return purpose == Purpose::trial_of_write ? checked_bytes : checked_bytes / 3 * 4;
}

bool TxnReader::may_be_too_large(const kv::ReadExtent& extent, kv::Level level) const {
  return extent.is_open_ended ||
         extent.pairs_max > write_bytes_max() / (kv::command_bytes_max_at(level) + sizeof(kv::KeyValue));
}

net::Awaitable<std::optional<api::Status>> TxnReader::check_write(ReplicaAccess* replica, const kv::Command* write,
                                                                  base::Flow flow) {
  // Wait for a read barrier first, because a lagging member has not yet seen all the keys that the write will read.
  if (const auto barrier = co_await replica->read_barrier(flow); !barrier) co_return api::to_status(barrier.error());
  const std::uint64_t all_pairs_bytes = replica->store().record_bytes() * pair_bytes_per_record_byte;
  if (kv::extent_of_reads(*write).reads * all_pairs_bytes <= write_bytes_max()) co_return std::nullopt;
  co_await wait_for_read_slice(flow);
  const auto trial =
      co_await run(replica, replica->store().begin_read(kv::reads_of(*write)), Purpose::trial_of_write, flow);
  if (!trial) co_return trial.error();
  if (!is_too_large(*trial)) co_return std::nullopt;
  co_return api::Status{
      api::GrpcCode::resource_exhausted,
      fmt::format("etcdserver: the answer is too large; a write may read {} MiB on this member. Nothing was "
                  "changed: write without prev_kv and ranges, then read at the revision before it",
                  write_bytes_max() >> 20U)};
}

net::Awaitable<TxnReader::Outcome> TxnReader::finish_write(const ReplicaAccess* replica,
                                                           std::shared_ptr<kv::Txn> unread, kv::Revision revision,
                                                           base::Flow flow) {
  co_await wait_for_read_slice(flow);
  auto response = co_await run(replica, std::move(unread), Purpose::answer_to_write, flow);
  if (response && !is_too_large(*response)) co_return response;
  // The write has taken effect, so use the code `unknown`, after which no client library retries a write.
  co_return api::Status{
      api::GrpcCode::unknown,
      fmt::format("etcdserver: the write was applied at revision {}, but {}; read the pairs with a range request",
                  revision, response ? "its answer has grown too large meanwhile" : "this member's store is damaged")};
}

}  // namespace whitewater::service
