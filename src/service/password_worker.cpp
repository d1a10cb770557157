#include "service/password_worker.hpp"

#include <algorithm>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <utility>

#include "net/event.hpp"

namespace whitewater::service {

struct PasswordWorker::Job {
  explicit Job(net::Executor executor) : is_done(executor) {}
  std::string client;
  std::function<std::string()> work;
  std::string result;
  net::Event is_done;
};

net::Awaitable<std::optional<std::string>> PasswordWorker::run(std::string client, std::function<std::string()> work) {
  const auto own = static_cast<std::size_t>(std::ranges::count(waiting_, client, &Job::client));
  if (waiting_.size() >= waiting_max || own >= waiting_of_one_client_max) co_return std::nullopt;
  const net::Executor executor = co_await boost::asio::this_coro::executor;
  const auto job = std::make_shared<Job>(executor);
  job->client = std::move(client);
  job->work = std::move(work);
  // The work of a client that has gone is not begun.
  struct Waiting {
    PasswordWorker& worker;
    const std::shared_ptr<Job>& job;
    ~Waiting() { worker.waiting_.remove(job); }
  } const waiting{*this, job};
  waiting_.push_back(job);
  if (!is_busy_) start_next(executor);
  co_await job->is_done.wait();
  co_return std::move(job->result);
}

void PasswordWorker::start_next(net::Executor executor) {
  is_busy_ = !waiting_.empty();
  if (!is_busy_) return;
  std::shared_ptr<Job> next = std::move(waiting_.front());
  waiting_.pop_front();
  if (!thread_) thread_.emplace(1);
  // The work guard keeps the reactor running, and with it this object alive, until the job is back.
  boost::asio::post(
      *thread_, [this, executor, job = std::move(next), running = boost::asio::make_work_guard(executor)]() mutable {
        job->result = job->work();
        boost::asio::post(executor, [this, executor, done = std::move(job)] {
          done->is_done.notify();
          // The client that has had its turn goes to the end.
          waiting_.sort([&](const auto& one, const auto& other) {
            return one->client != done->client && other->client == done->client;
          });
          start_next(executor);
        });
      });
}

}  // namespace whitewater::service
