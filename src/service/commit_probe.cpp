#include "service/commit_probe.hpp"

#include "kv/command_codec.hpp"

namespace whitewater::service {

net::Awaitable<std::string> CommitProbe::prove(ReplicaAccess* replica) {
  constexpr base::Duration look_interval = base::milliseconds(20);
  while (is_running_ || (ended_at_ && net::now() - *ended_at_ < interval)) {
    if (error_) co_return *error_;
    co_await net::sleep_for(look_interval);
  }
  is_running_ = true;
  error_.reset();
  struct Attempt {
    CommitProbe& probe;
    ~Attempt() {
      probe.is_running_ = false;
      probe.ended_at_ = net::now();
    }
  } const attempt{*this};
  // To test whether the cluster can commit, propose a write that changes no data. The write deletes a key that starts
  // with a zero byte, which no client is expected to use.
  const kv::Command nothing = kv::DeleteRangeRequest{std::string(1, '\0') + "whitewater/probe", "", false};
  const WriteOutcome outcome = co_await replica->write(net::now(), kv::encode_command(nothing));
  co_return error_.emplace(outcome.response ? "" : api::to_status(outcome.response.error()).message);
}

}  // namespace whitewater::service
