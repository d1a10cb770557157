// TxnReader: reads the pairs that answer transactions and writes with `prev_kv`, in slices and within the share of the
// answers. Such an answer is in memory as a whole. Large ones are made one after the other, and hold nothing while they
// wait. Small ones never wait for memory. Owned by the KvService; the replica's thread.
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

  // A transaction that only reads, on the store as it is now.
  net::Awaitable<Outcome> read(const ReplicaAccess* replica, kv::TxnRequest request, base::Flow flow = {});

  // False for most writes: they cannot read too much, whatever the store holds.
  [[nodiscard]] bool may_be_too_large(const kv::ReadExtent& extent, kv::Level level) const;
  // Before it is proposed: why a write that would read too much is refused.
  net::Awaitable<std::optional<api::Status>> check_write(ReplicaAccess* replica, const kv::Command* write,
                                                         base::Flow flow = {});
  // The answer to a write that was applied at `revision`.
  net::Awaitable<Outcome> finish_write(const ReplicaAccess* replica, std::shared_ptr<kv::Txn> unread,
                                       kv::Revision revision, base::Flow flow = {});

 private:
  class Place;

  enum class Purpose : std::uint8_t { read, trial_of_write, answer_to_write };

  // Refused at damage, and when too many wait already unless a write has taken effect. The store's own refusals are responses.
  net::Awaitable<Outcome> run(const ReplicaAccess* replica, std::shared_ptr<kv::Txn> txn, Purpose purpose,
                              base::Flow flow);
  // As of now: the share of the answers grows and shrinks.
  [[nodiscard]] std::size_t bytes_max(Purpose purpose) const;
  [[nodiscard]] std::size_t write_bytes_max() const { return bytes_max(Purpose::trial_of_write); }

  net::MemoryShare& answers_;
  std::list<net::Event> queue_;  // of the large answers; the first is being made
};

}  // namespace whitewater::service
