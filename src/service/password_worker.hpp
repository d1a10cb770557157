// PasswordWorker: one thread for work that is slow on purpose, so that logins never stop the reactor and never take more
// than one processor. Clients take turns by their address: a storm from one delays another's login by one hash. Owned by
// the AuthService; called on the reactor's thread. Its thread begins with the first work.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "net/reactor.hpp"

namespace whitewater::service {

class PasswordWorker {
 public:
  // After a restart all clients log in at once, and behind a proxy they share one address.
  static constexpr std::size_t waiting_max = 16384;
  static constexpr std::size_t waiting_of_one_client_max = 8192;

  // What `work` returns; nothing, at once, when too many wait. `work` owns all that it uses: it may outlive a call that
  // is cancelled. `deadline`: when the client will give up.
  net::Awaitable<std::optional<std::string>> run(std::string client, std::optional<base::Instant> deadline,
                                                 std::function<std::string()> work);

 private:
  struct Job;
  using Jobs = std::list<std::shared_ptr<Job>>;
  using Clients = std::map<std::string, Jobs>;

  void forget(Job& job);
  void start_next(net::Executor executor);

  Clients waiting_;  // no list is empty
  std::size_t waiting_count_ = 0;
  std::string last_client_;
  base::Duration last_work_time_{0};
  bool is_busy_ = false;
  std::optional<boost::asio::thread_pool> thread_;
};

}  // namespace whitewater::service
