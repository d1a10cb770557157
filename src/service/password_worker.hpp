// PasswordWorker: one thread for work that is slow on purpose, so that logins never stop the reactor and never take more
// than one processor. Clients take turns by their address: a storm from one delays another's login by one hash. Owned by
// the AuthService; called on the reactor's thread. Its thread begins with the first work.
#pragma once

#include <boost/asio/thread_pool.hpp>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>

#include "net/reactor.hpp"

namespace whitewater::service {

class PasswordWorker {
 public:
  static constexpr std::size_t waiting_max = 256;
  static constexpr std::size_t waiting_of_one_client_max = 64;

  // What `work` returns; nothing, at once, when too many wait. `work` owns all that it uses: it may outlive a call that
  // is cancelled.
  net::Awaitable<std::optional<std::string>> run(std::string client, std::function<std::string()> work);

 private:
  struct Job;
  void start_next(net::Executor executor);

  std::list<std::shared_ptr<Job>> waiting_;
  bool is_busy_ = false;
  std::optional<boost::asio::thread_pool> thread_;
};

}  // namespace whitewater::service
