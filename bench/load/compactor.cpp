#include "load/compactor.hpp"

#include <algorithm>
#include <utility>

#include "load/requests.hpp"

namespace whitewater::bench {

Compactor::Compactor(const LoadOptions& options, int epoll, base::Instant begin)
    : tls_(options.tls),
      is_once_(options.compacts_once),
      period_(duration_of(options.compaction_seconds)),
      due_(begin + period_),
      connection_(epoll, event_mark, {.method = {"/etcdserverpb.KV/Compact"}}, *this) {}

void Compactor::on_written(std::int64_t revision) {
  newest_revision_ = std::max(newest_revision_, revision);
  if (is_once_ && marked_revision_ == 0) marked_revision_ = revision;
}

void Compactor::on_tick(base::Instant time, const Addresses& addresses) {
  if (time < due_ || (is_once_ && asked_revision_ != 0)) return;
  due_ = time + period_;
  give_up();
  const std::int64_t revision = std::exchange(marked_revision_, newest_revision_);
  const Address* address = addresses.pick(result_.failed);
  if (revision <= asked_revision_ || address == nullptr) return;
  asked_revision_ = revision;
  is_under_way_ = true;
  // A new connection each time: one that has been idle for a period may have been closed.
  connection_.close();
  react(connection_.connect(*address, tls_));
}

void Compactor::give_up() {
  if (is_under_way_) react(connection_.give_up("no answer in time"));
}

void Compactor::react(Connection::Event event) {
  if (event == Connection::Event::connected) {
    std::string request;
    append_compaction(request, asked_revision_, /*is_physical=*/is_once_);
    connection_.ask(0, request);
  }
  if (connection_.state() == Connection::State::open) event = connection_.flush();
  if (event != Connection::Event::none && is_under_way_) fail(connection_.describe_error());
}

void Compactor::on_answer(std::size_t /*slot*/, const Answer& answer) {
  if (answer.outcome != Outcome::acknowledged) return fail(answer.error);
  is_under_way_ = false;
  ++result_.completed;
}

void Compactor::fail(const std::string& error) {
  is_under_way_ = false;
  if (result_.failed++ == 0) result_.first_error = error;
}

}  // namespace whitewater::bench
