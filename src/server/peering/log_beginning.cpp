#include "server/peering/log_beginning.hpp"

#include <unistd.h>

#include "net/descriptor.hpp"
#include "replica/log_start.hpp"

namespace whitewater::server {
namespace {

constexpr std::uint64_t token_begin = 1;
constexpr std::uint64_t token_found = 2;
constexpr std::uint64_t token_reset = log_tokens_used;

net::Awaitable<void> wait_durable(net::Executor executor, log::RaftLog* log, std::uint64_t token) {
  net::Descriptor completions(executor, ::dup(log->completion_fd()));
  log::LogEvents events;
  for (log->poll(events); events.durable_token < token; log->poll(events)) {
    co_await completions.async_wait(net::Descriptor::Ready::to_read, net::use_awaitable);
  }
}

}  // namespace

net::Awaitable<void> begin_log(net::Executor executor, Disk* disk) {
  disk->log->append({token_begin, core::HardState{}, {}, std::nullopt});
  co_await wait_durable(executor, disk->log.get(), token_begin);
}

net::Awaitable<void> write_founding_entry(net::Executor executor, Disk* disk, core::Entry entry) {
  const core::HardState hard_state{entry.term, base::NodeId{}};
  disk->log->append({token_found, hard_state, {entry}, std::nullopt});
  co_await wait_durable(executor, disk->log.get(), token_found);
  log::RecoveredLog& recovered = disk->recovered;
  recovered.hard_state = hard_state;
  recovered.first_index = entry.index;
  recovered.last_index = entry.index;
  recovered.terms.append(entry.index, entry.term);
  recovered.entries.push_back(std::move(entry));
}

net::Awaitable<void> begin_log_behind_snapshot(net::Executor executor, Disk* disk) {
  const core::TermRun end = *disk->slots->installed();
  disk->log->append(replica::begin_behind_snapshot(disk->recovered, end, token_reset));
  co_await wait_durable(executor, disk->log.get(), token_reset);
}

}  // namespace whitewater::server
