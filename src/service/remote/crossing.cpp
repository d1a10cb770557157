#include "service/remote/crossing.hpp"

#include <utility>

#include "base/assert.hpp"

namespace whitewater::service {

Crossing::Crossing(Sides& sides) : sides_(sides) {}

Crossing::Abandoned::Abandoned(Sides& sides, std::size_t bytes) : counted(sides.unattended), memory(sides.bodies) {
  constexpr std::size_t crossing_bytes = 2UL << 10;
  memory.hold(crossing_bytes + bytes);
}

Crossing::Attendance::Attendance(std::shared_ptr<Crossing> crossing) : crossing_(std::move(crossing)) {
  crossing_->sides_.to_replica.send<&Crossing::arrive>(crossing_);
}

Crossing::Attendance::~Attendance() {
  if (!crossing_) return;
  crossing_->abandoned_.emplace(crossing_->sides_, crossing_->request_bytes_);
  net::Mailbox& to_replica = crossing_->sides_.to_replica;
  to_replica.send<&Crossing::leave>(std::move(crossing_));
}

void Crossing::arrive() {
  self_ = shared_from_this();
  sides_.arrived.push_back(*this);
  begin();
}

void Crossing::leave() {
  if (!self_) return;
  is_leaving_ = true;
  if (is_running_) return task_->emit(boost::asio::cancellation_type::terminal);
  const std::shared_ptr<Crossing> self = std::move(self_);
  unlink();
  release();
}

void Crossing::run(net::Awaitable<void> task) {
  WW_ASSERT(!is_running_);
  if (sides_.tasks.is_cancelled()) return on_task_end();
  is_running_ = true;
  task_ = sides_.tasks.spawn(run_task(std::move(task), shared_from_this()));
}

// The parameter `self` keeps this object alive until the task has ended.
net::Awaitable<void> Crossing::run_task(net::Awaitable<void> task, [[maybe_unused]] std::shared_ptr<Crossing> self) {
  struct End {
    Crossing& crossing;
    ~End() {
      crossing.is_running_ = false;
      crossing.is_leaving_ ? crossing.leave() : crossing.on_task_end();
    }
  } const end{*this};
  co_await net::Awaitable<void>(std::move(task));
}

}  // namespace whitewater::service
