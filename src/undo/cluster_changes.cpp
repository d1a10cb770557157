// The part of Cluster that reads its history, by a watch from an earlier revision.
//
// A watch in JSON cannot ask whether it has caught up. So this one watches all keys: each revision has an event then, and
// the last one shows the end. A user who may not do that watches the range, until the member falls silent.
#include "client/http_stream.hpp"
#include "client/login.hpp"
#include "undo/cluster.hpp"

namespace whitewater::undo {
namespace {

constexpr auto final_silence = std::chrono::seconds(2);

// One reading of a span, over as many streams as it takes.
class Replay {
 public:
  Replay(const KeyRange& range, Span span, const VisitChange& visit, const Observer& observer)
      : range_(range), span_(span), visit_(visit), observer_(observer), revision_(span.after + 1) {}

  // The next stream begins there.
  [[nodiscard]] auto position() const { return std::pair(revision_, events_); }

  [[nodiscard]] client::Outcome run_at(const client::Endpoint& endpoint, const client::Target& target) {
    const auto failed = [&](const std::string& problem) {
      return client::Outcome{client::Fate::unreachable, "", describe(endpoint) + ": " + problem, true};
    };
    client::Request request = make_request();
    if (log_in(endpoint, request, target.deadline())) return failed("no login");
    auto opened = client::HttpStream::open(endpoint, request, target.deadline());
    if (const auto* problem = std::get_if<client::HttpProblem>(&opened)) return failed(problem->text);
    repeated_ = events_;
    const client::Wakeup never;
    for (bool is_created = false;; is_created = true) {
      const bool may_end = is_created && range_ != KeyRange();
      const auto read = std::get<client::HttpStream>(opened).next(
          never, may_end ? client::Clock::now() + final_silence : target.deadline());
      if (const auto* problem = std::get_if<client::HttpProblem>(&read)) return failed(problem->text);
      const auto* line = std::get_if<client::HttpStream::Line>(&read);
      if (line == nullptr) return may_end ? client::Outcome() : failed("no answer in time");
      etcdserverpb::WatchResponse response;
      if (line->status != 200) return failed(client::judge_answer(false, line->status, line->text).message);
      if (!client::read_result(line->text, response)) {
        const auto error = client::error_in(line->text);
        return failed(error ? error->message : "the answer is no watch response");
      }
      if (take(response)) return {};
    }
  }

 private:
  [[nodiscard]] client::Request make_request() const {
    etcdserverpb::WatchRequest request;
    etcdserverpb::WatchCreateRequest& create = *request.mutable_create_request();
    set_range(create, range_);
    create.set_start_revision(revision_);
    create.set_fragment(true);
    return client::request_of(client::reading("/etcdserverpb.Watch/Watch"), request);
  }

  // True at the end of the span.
  bool take(const etcdserverpb::WatchResponse& response) {
    if (response.compact_revision() != 0) throw Refusal(std::string(api::error_row(api::Error::compacted).message));
    if (response.canceled()) throw Refusal(response.cancel_reason());
    for (const mvccpb::Event& event : response.events()) {
      const mvccpb::KeyValue& pair = event.kv();
      if (pair.mod_revision() > span_.until) return true;
      if (pair.mod_revision() > revision_) events_ = repeated_ = 0;
      revision_ = pair.mod_revision();
      if (repeated_ > 0) {
        --repeated_;
        continue;
      }
      ++events_;
      visit_(Change::of(revision_, {event.type() == mvccpb::Event::DELETE, pair.key(), pair.create_revision(),
                                    pair.version(), pair.lease(), pair.value()}));
    }
    observer_.on_count("reading the cluster's revisions", static_cast<std::uint64_t>(revision_ - span_.after),
                       static_cast<std::uint64_t>(span_.until - span_.after));
    return !response.events().empty() && !response.fragment() && revision_ == span_.until;
  }

  const KeyRange& range_;
  Span span_;
  const VisitChange& visit_;
  const Observer& observer_;
  kv::Revision revision_;     // the next stream begins here
  std::size_t events_ = 0;    // of that revision, which were visited
  std::size_t repeated_ = 0;  // of those, which this stream has still to send
};

}  // namespace

void Cluster::read_changes(const KeyRange& range, Span span, const VisitChange& visit) {
  const auto is_allowed = [&](const KeyRange& watched) {
    Replay replay(watched, span, visit, observer_);
    bool is_over = false;
    // A broken stream that has got ahead counts as an answer, so the time-out begins anew.
    const Attempt attempt = [&](const client::Endpoint& endpoint) {
      const auto before = replay.position();
      client::Outcome outcome = check_endpoint(endpoint);
      if (outcome.is_done()) outcome = replay.run_at(endpoint, target_);
      is_over = outcome.is_done();
      if (!is_over) doubt_endpoint();
      return replay.position() == before ? outcome : client::Outcome();
    };
    try {
      while (!is_over) (void)persist(attempt);
      return true;
    } catch (const Refusal& refusal) {
      if (!refusal.is(api::Error::permission_denied)) throw;
      return false;
    }
  };
  if (is_allowed({})) return;
  if (!is_allowed(range)) refuse_reading(range);
  observer_.on_note("this user may not read all keys, so the history ends where the member fell silent for 2 s");
}

}  // namespace whitewater::undo
