// TxnReader reads the key-value pairs for the responses to transactions and to writes with `prev_kv`. It reads in short
// slices, and stays within the memory budget for responses. Each such response is held in memory in full. Large
// responses are built one at a time, and hold no memory while they are queued. Small responses never wait for memory.
// The KvService owns this object, and it runs on the replica's thread.
#pragma once

#include <list>
#include <memory>
#include <optional>

#include "api/errors.hpp"
#include "kv/write_reads.hpp"
#include "net/event.hpp"
#include "net/memory_share.hpp"
#include "service/host.hpp"

namespace whitewater::service {

class TxnReader {
 public:
  using Outcome = boost::system::result<kv::CommandResponse, api::Status>;

  explicit TxnReader(net::MemoryShare& answers) : answers_(answers) {}

  // Executes a read-only transaction against the current state of the store.
  net::Awaitable<Outcome> read(const ReplicaAccess* replica, kv::TxnRequest request, base::Flow flow = {});

  // Returns true if the response to a write could exceed the size limit, so that check_write() is needed. It returns
  // false for most writes, which cannot read that much whatever the store contains.
  [[nodiscard]] bool may_be_too_large(const kv::ReadExtent& extent, kv::Level level) const;
  // Checks the size of the response to `write` before the write is proposed. To do so, it reads the key-value pairs
  // that the response would contain. Returns an error if they are too large or cannot be read.
  net::Awaitable<std::optional<api::Status>> check_write(ReplicaAccess* replica, const kv::Command* write,
                                                         base::Flow flow = {});
  // Completes the response to a write that was applied at `revision`. The key-value pairs that the response still lacks
  // (`unread`) are read from the store.
  net::Awaitable<Outcome> finish_write(const ReplicaAccess* replica, std::shared_ptr<kv::Txn> unread,
                                       kv::Revision revision, base::Flow flow = {});

 private:
  class Place;

  enum class Purpose : std::uint8_t { read, trial_of_write, answer_to_write };

  // Reads `txn` to its end. Returns an error if the store is damaged. Also returns an error if too many large responses
  // are queued, unless `txn` belongs to a write that has already been applied. The store's own errors are returned
  // inside the kv::CommandResponse.
  net::Awaitable<Outcome> run(const ReplicaAccess* replica, std::shared_ptr<kv::Txn> txn, Purpose purpose,
                              base::Flow flow);
  // Returns the current size limit of a response. The limit varies, because the memory budget for responses grows and
  // shrinks.
  [[nodiscard]] std::size_t bytes_max(Purpose purpose) const;
  [[nodiscard]] std::size_t write_bytes_max() const { return bytes_max(Purpose::trial_of_write); }

  net::MemoryShare& answers_;
  std::list<net::Event> queue_;  // The queue of large responses. The one at the front is being built.
};

}  // namespace whitewater::service
