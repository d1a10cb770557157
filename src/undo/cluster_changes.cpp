// The part of Cluster that reads the cluster's history, by watching from an earlier revision.
//
// While etcd serves such a watch, it holds the lock that writes need, and it rereads all of its remaining history for
// every 1,000 revisions that it sends. Therefore only the selected keys are watched. Fragmented responses are never
// requested, because their cost in etcd is quadratic in the number of events.
#include <algorithm>
#include <map>

#include "base/number.hpp"
#include "client/message_stream.hpp"
#include "undo/cluster.hpp"

namespace whitewater::undo {
namespace {

constexpr kv::Revision etcd_batch_revisions = 1000;
// The maximum number of parallel watches for reading a long history. etcd scans its whole remaining history to serve
// lagging watches, but sends each watch only 1,000 revisions per scan. One scan serves all watches, so several watches
// that start 1,000 revisions apart need fewer scans than a single one.
constexpr kv::Revision staggered_watches_max = 16;
// With more key ranges than this, a single watch covers them all, because each watch costs etcd a pass over its
// history.
constexpr std::size_t separate_ranges_max = 8;
// The maximum number of watches to create on one stream. It includes the dummy watches that question() creates to test
// whether the server has more events to send.
constexpr kv::Revision created_watches_max = 200;

// How to detect that a watch has delivered all past events up to a given revision. This is needed because that revision
// may have no event for the watched keys.
enum class Ending : std::uint8_t {
  // The response to a progress request shows that the watch has caught up.
  progress,
  // Dummy watches show that the real watch has caught up. This is for older etcd versions, which answer a progress
  // request even if the watch lags.
  //
  // etcd sends past events in a pass that runs every 0.1 s, and creates no watch during a pass. So a complete pass lies
  // between two dummy watches that are created a second apart. If no event arrives between them, nothing is left to
  // send.
  barrier,
  // The watch covers all keys, so every revision produces an event. The event for the last wanted revision then shows
  // that the watch has caught up. This is used with the JSON API, which cannot send a progress request on an open
  // stream.
  last_event,
  // The watch is assumed to have caught up once its stream goes silent. This can miss events, so it is the last resort.
  // It is used only if gRPC is unavailable and the user may not watch all keys.
  silence,
};

// Returns whether this etcd version sends a progress response only after all earlier events. The first versions that do
// are 3.4.31 and 3.5.13.
bool has_reliable_progress(const std::string& version) {
  const std::string_view patch = std::string_view(version).substr(version.rfind('.') + 1);
  const unsigned needed = version.starts_with("3.4.") ? 31 : (version.starts_with("3.5.") ? 13 : 0);
  return version >= "3.4" && base::parse_number<unsigned>(patch).value_or(0) >= needed;
}

// Reads the changes to one key range within a span of revisions, using as many watch streams as necessary.
class Replay {
 public:
  Replay(const KeyRange& range, Span span, Ending ending, Cluster& cluster, const VisitChange& visit)
      : range_(range), span_(span), ending_(ending), cluster_(cluster), visit_(visit), done_(span.after) {}

  // Returns the revision up to which all changes have been visited.
  [[nodiscard]] kv::Revision done() const { return done_; }

  // Opens one watch stream and reads changes from it. Returns an error message, or an empty string on success. The
  // caller must call it again until done() reaches the last wanted revision.
  [[nodiscard]] std::string run_at(client::Endpoint endpoint, const client::Target& target) {
    endpoint.speaks_grpc = ending_ == Ending::progress || ending_ == Ending::barrier;
    const kv::Revision first = done_ + 1;
    const kv::Revision batches = (span_.until - first) / etcd_batch_revisions + 1;
    const kv::Revision watches = std::exchange(is_dense_, false) ? std::min(batches, staggered_watches_max) : 1;
    client::MessageStream stream(
        endpoint, client::request_of(client::reading("/etcdserverpb.Watch/Watch"), creation(first)), target.deadline());
    for (kv::Revision id = 2; id <= watches; ++id) stream.send(creation(first + (id - 1) * etcd_batch_revisions, id));

    // Parallel watches read consecutive ranges of revisions, but their responses may arrive in any order. This map
    // buffers the first response of each watch, by watch id, so that the changes can be processed in revision order.
    std::map<std::int64_t, etcdserverpb::WatchResponse> waiting;
    const std::chrono::milliseconds pause(ending_ == Ending::progress ? 50 : 1000 * (endpoint.speaks_grpc ? 1 : 2));
    std::int64_t next_id = 1;
    kv::Revision created = 0;
    // The number of dummy watches that etcd has confirmed since the last event. Two of them in a row prove that etcd
    // has no more past events to send (see Ending::barrier).
    int barriers = 0;
    for (auto deadline = target.deadline(); done_ < span_.until;) {
      cluster_.observer().on_count("reading the cluster's revisions", static_cast<std::uint64_t>(done_ - span_.after),
                                   static_cast<std::uint64_t>(span_.until - span_.after));
      etcdserverpb::WatchResponse response;
      const auto read = stream.next(response, created == 0 ? deadline : client::Clock::now() + pause);
      if (!read.problem.empty()) return read.problem;
      if (!read.has_message) {
        if (created > 0 && ending_ == Ending::silence) break;
        if (client::Clock::now() >= deadline) return "no answer in time; --timeout waits longer";
        const bool is_long_silent = deadline - client::Clock::now() < target.timeout / 2;
        if (endpoint.speaks_grpc && created < created_watches_max) stream.send(question(is_long_silent));
        continue;
      }
      deadline = target.deadline();
      if (response.compact_revision() != 0) throw Refusal(std::string(api::error_row(api::Error::compacted).message));
      if (response.canceled()) throw Refusal(response.cancel_reason());
      if (response.events().empty()) {
        const bool is_answer = response.created() ? ++created > watches && ending_ == Ending::barrier && ++barriers >= 2
                                                  : response.watch_id() == -1;
        if (!is_answer || response.header().revision() < span_.until) continue;
        if (watches > 1) return {};
        break;
      }
      barriers = 0;
      if (watches == 1) {
        is_dense_ = take(response) >= etcd_batch_revisions && endpoint.speaks_grpc && cluster_.is_etcd();
        if (is_dense_) return {};
        continue;
      }
      if (const std::int64_t id = std::max<std::int64_t>(response.watch_id(), 1); id >= next_id)
        waiting.try_emplace(id, std::move(response));
      for (; waiting.contains(next_id); ++next_id) {
        // The parallel watches start 1,000 revisions apart. A response with a full 1,000 revisions therefore reaches
        // the start of the next watch. After a shorter response, some revisions in between may be missing. In that
        // case, return so that the caller continues on a new stream with a single watch.
        is_dense_ = take(waiting.extract(next_id).mapped()) >= etcd_batch_revisions;
        if (!is_dense_ || next_id == watches) return {};
      }
      is_dense_ = false;
    }
    done_ = span_.until;
    return {};
  }

 private:
  [[nodiscard]] etcdserverpb::WatchRequest creation(kv::Revision start, std::int64_t id = 0) const {
    etcdserverpb::WatchRequest request;
    set_range(*request.mutable_create_request(), range_);
    request.mutable_create_request()->set_start_revision(start);
    request.mutable_create_request()->set_watch_id(id);
    return request;
  }

  // Returns the request that is sent while the stream is silent: a progress request, or the creation of a probe watch
  // that gets no events. The server ignores progress requests while a watch is catching up, so after a long silence a
  // probe watch checks that the member is alive.
  [[nodiscard]] etcdserverpb::WatchRequest question(bool is_long_silent) const {
    etcdserverpb::WatchRequest request = creation(0);
    request.mutable_create_request()->add_filters(etcdserverpb::WatchCreateRequest::NOPUT);
    request.mutable_create_request()->add_filters(etcdserverpb::WatchCreateRequest::NODELETE);
    if (ending_ == Ending::progress && !is_long_silent) request.mutable_progress_request();
    return request;
  }

  // Visits the events in `response` that have not been visited yet. Returns the number of revisions in the response,
  // each of which is complete.
  kv::Revision take(const etcdserverpb::WatchResponse& response) {
    kv::Revision count = 0;
    kv::Revision last = 0;
    for (const mvccpb::Event& event : response.events()) {
      const mvccpb::KeyValue& pair = event.kv();
      if (std::exchange(last, pair.mod_revision()) != pair.mod_revision()) ++count;
      if (!Span{done_, span_.until}.holds(last)) continue;
      visit_(Change::of(last, {event.type() == mvccpb::Event::DELETE, pair.key(), pair.create_revision(),
                               pair.version(), pair.lease(), pair.value()}));
    }
    done_ = std::clamp(last, done_, span_.until);
    return count;
  }

  const KeyRange& range_;
  Span span_;
  Ending ending_;
  Cluster& cluster_;
  const VisitChange& visit_;
  kv::Revision done_;
  // True if etcd's last watch response held its maximum of 1,000 revisions, so that more history is likely to follow.
  // The next call of run_at() then opens several watches in parallel to read faster.
  bool is_dense_ = false;
};

}  // namespace

void Cluster::read_changes(const std::vector<KeyRange>& ranges, Span span, const VisitChange& visit) {
  const auto is_allowed = [&](const KeyRange& watched, Ending ending, const VisitChange& take) {
    Replay replay(watched, span, ending, *this, take);
    // A stream that made progress before it failed counts as a success, which restarts the retry timeout.
    const Attempt attempt = [&](const client::Endpoint& endpoint) {
      if (client::Outcome checked = check_endpoint(endpoint); !checked.is_done()) return checked;
      const kv::Revision before = replay.done();
      const std::string problem = replay.run_at(endpoint, target_);
      if (!problem.empty()) doubt_endpoint();
      if (problem.empty() || replay.done() > before) return client::Outcome();
      return client::Outcome{client::Fate::unreachable, "", describe(endpoint) + ": " + problem, true};
    };
    try {
      while (replay.done() < span.until) (void)persist(attempt);
      return true;
    } catch (const Refusal& refusal) {
      if (!refusal.is(api::Error::permission_denied)) throw;
      return false;
    }
  };
  client::Endpoint by_grpc = target_.endpoints[current_];
  by_grpc.speaks_grpc = true;
  const client::Outcome status = call_at(
      by_grpc, client::request_of(client::reading("/etcdserverpb.Maintenance/Status"), etcdserverpb::StatusRequest()));
  const std::string version = client::answer_in<etcdserverpb::StatusResponse>(by_grpc, status.body)
                                  .value_or(etcdserverpb::StatusResponse())
                                  .version();
  Ending ending = has_reliable_progress(version) ? Ending::progress : Ending::barrier;
  if (status.fate == client::Fate::unreachable && !target_.endpoints[current_].speaks_grpc) {
    if (is_allowed({}, Ending::last_event, visit)) return;
    ending = Ending::silence;
    has_guessed_an_end_ = true;
  }
  if (ranges.size() == 1 || ranges.size() > separate_ranges_max) {
    if (is_allowed({ranges.front().begin, ranges.back().end}, ending, visit)) return;
  }
  std::multimap<kv::Revision, KeptChange> kept;
  for (const KeyRange& range : ranges) {
    if (!is_allowed(range, ending, [&](const Change& change) { kept.emplace(change.revision, change); }))
      refuse_reading(range);
  }
  for (const auto& [revision, one] : kept) visit(one.get());
}

}  // namespace whitewater::undo
