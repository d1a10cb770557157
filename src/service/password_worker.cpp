#include "service/password_worker.hpp"

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/event.hpp"
#include "net/worker_thread.hpp"

namespace whitewater::service {

struct PasswordWorker::Job {
  explicit Job(net::Executor executor) : is_done(executor) {}
  Clients::iterator client;
  std::optional<Jobs::iterator> place;  // while it waits
  std::optional<base::Instant> deadline;
  std::function<std::string()> work;
  std::string result;
  net::Event is_done;
};

net::Awaitable<std::optional<std::string>> PasswordWorker::run(std::string client,
                                                               std::optional<base::Instant> deadline,
                                                               std::function<std::string()> work) {
  const net::Executor executor = co_await boost::asio::this_coro::executor;
  const auto own = waiting_.find(client);
  const bool is_greedy = own != waiting_.end() && own->second.size() >= waiting_of_one_client_max;
  if (is_greedy || waiting_count_ >= waiting_max) co_return std::nullopt;
  const auto job = std::make_shared<Job>(executor);
  job->deadline = deadline;
  job->work = std::move(work);
  job->client = waiting_.try_emplace(std::move(client)).first;
  job->place = job->client->second.insert(job->client->second.end(), job);
  ++waiting_count_;
  // The work of a client that has gone is not begun.
  struct Waiting {
    PasswordWorker& worker;
    Job& job;
    ~Waiting() { worker.forget(job); }
  } const waiting{*this, *job};
  if (!is_busy_) start_next(executor);
  co_await job->is_done.wait();
  co_return std::move(job->result);
}

void PasswordWorker::forget(Job& job) {
  if (!job.place) return;
  job.client->second.erase(*job.place);
  job.place.reset();
  if (job.client->second.empty()) waiting_.erase(job.client);
  --waiting_count_;
}

void PasswordWorker::start_next(net::Executor executor) {
  is_busy_ = !waiting_.empty();
  if (!is_busy_) return;
  auto turn = waiting_.upper_bound(last_client_);
  if (turn == waiting_.end()) turn = waiting_.begin();
  last_client_ = turn->first;
  // In a queue that is longer than its clients wait, the oldest login always ends too late, and none would succeed.
  const base::Instant started = net::now();
  const auto is_in_time = [&](const auto& job) {
    return !job->deadline || *job->deadline > started + 2 * last_work_time_;
  };
  const auto chosen = std::ranges::find_if(turn->second, is_in_time);
  std::shared_ptr<Job> next = chosen == turn->second.end() ? turn->second.back() : *chosen;
  forget(*next);
  boost::asio::thread_pool& thread = net::started(thread_, "passwords");
  // The work guard keeps the reactor running, and with it this object alive, until the job is back.
  boost::asio::post(thread, [this, executor, started, job = std::move(next),
                             running = boost::asio::make_work_guard(executor)]() mutable {
    job->result = job->work();
    boost::asio::post(executor, [this, executor, started, done = std::move(job)] {
      last_work_time_ = net::now() - started;
      done->is_done.notify();
      start_next(executor);
    });
  });
}

}  // namespace whitewater::service
