// WatchService: etcd's service Watch. Runs the streams of watch::ClientWatches, whose rules these are, and keeps the hub
// between them and the store going. Owned by Services; reactor thread.
#pragma once

#include <boost/intrusive/list.hpp>
#include <cstdint>
#include <functional>
#include <memory>

#include "api/watch.hpp"
#include "base/rng.hpp"
#include "net/client_share.hpp"
#include "net/pacer.hpp"
#include "service/call/stream.hpp"
#include "service/disk_reader.hpp"
#include "service/host.hpp"
#include "watch/watch_counts.hpp"

namespace whitewater::watch {
class Hub;
struct Outgoing;
struct Room;
}  // namespace whitewater::watch

namespace whitewater::service {

struct WatchOptions {
  std::size_t max_request_bytes = 1'572'864;  // KvOptions: responses are cut into fragments by it
  std::size_t whole_bytes_max = 64UL << 20;   // of a response whose client has not asked for fragments
  std::size_t recent_bytes_max = 32UL << 20;  // of recent changes, kept for all watches together
  net::ShareTerms events = {32UL << 20};      // for other events and previous values on their way to clients
  base::Duration progress_interval = base::seconds(600);  // and up to a tenth more
  base::Duration leader_timeout = base::seconds(3);       // how long a call that requires a leader does without
  std::uint64_t seed = 0;                                 // not to be known by clients
  net::ClientShare* clients = nullptr;                    // counts streams and watches; outlives the service
  net::MemoryPool* pool = nullptr;                        // lends to `events`; outlives the service
};

class WatchService {
 public:
  using Stream = service::Stream<api::WatchRequest, api::WatchResponse>;

  // `executor` runs no longer than the service lives.
  WatchService(net::Executor executor, WatchOptions options, Host& host);
  ~WatchService();
  WatchService(const WatchService&) = delete;
  WatchService& operator=(const WatchService&) = delete;

  // Goes on when the client sends no more. Ends by itself for want of a leader, where the caller requires one, and when
  // the caller has lost the right to one of its watches, and when its events are damaged. A client that stands still is cut off when others need the
  // memory of its events.
  net::Awaitable<StreamEnd> watch(Stream* stream, CallContext* context);

  [[nodiscard]] const watch::WatchCounts& counts() const;
  [[nodiscard]] std::size_t recent_bytes() const;
  [[nodiscard]] std::size_t events_bytes() const { return events_.held_bytes; }
  [[nodiscard]] std::size_t events_bytes_max() const { return events_.bytes_max(); }
  // Once a second.
  void keep_house();
  void for_each_call(const std::function<void(const Caller&, std::size_t watches)>& visit) const;
  // A moment before end_calls(): see ClientWatches::prepare_to_resume.
  void prepare_to_end(const std::function<bool(const Caller&)>& is_chosen);
  // Their clients are to resume at another member. Returns how many of them required a leader.
  std::size_t end_calls(const std::function<bool(const Caller&)>& is_chosen, const api::Status& refusal);

  // The replica's store has reached this revision (replica::Effects::revision).
  void on_revision(kv::Revision revision);
  // If the store is damaged, or has gone back: ends all calls, whose clients resume at another member, and forgets every
  // event. Later calls begin at the store that there is then. True if so.
  bool maybe_give_up_store();

 private:
  struct Call;
  struct Write;
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;

  void advance();
  [[nodiscard]] watch::Room room() const;
  // Ends the calls that hold events, and whose clients have taken none for `patience`.
  void evict(base::Duration patience);
  net::Awaitable<void> wait_for_room();
  net::Awaitable<void> write(Call* call, watch::Outgoing outgoing);
  [[nodiscard]] bool has_lost_rights(Call& call);
  net::Awaitable<void> read_requests(Call* call);
  net::Awaitable<void> write_responses(Call* call);
  net::Awaitable<void> tell_progress(Call* call);
  net::Awaitable<void> watch_leader(Call* call);

  net::Executor executor_;
  WatchOptions options_;
  Host& host_;
  base::Rng rng_;
  net::MemoryPool::Account events_;
  std::unique_ptr<watch::Hub> hub_;
  net::Pacer pacer_;
  DiskReader previous_reader_{"watch-read"};
  boost::intrusive::list<Call, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      calls_;  // that have not been ended for damage or sickness
  boost::intrusive::list<Write, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      writes_;                   // the oldest first
  std::size_t long_writes_ = 0;  // of them, those with more than a short message
  std::size_t calls_without_room_ = 0;
  base::Instant looked_for_stalls_at_;
  bool is_advance_posted_ = false;
};

}  // namespace whitewater::service
