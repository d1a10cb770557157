#include "service/shared_overview.hpp"

namespace whitewater::service {

net::Awaitable<std::string> SharedOverview::get(OperatorView* view) {
  constexpr base::Duration look_interval = base::milliseconds(50);
  while (is_being_made_) co_await net::sleep_for(look_interval);
  if (made_at_ && net::now() - *made_at_ < lifetime) co_return text_;
  // Only one caller at a time builds the cluster's status overview, while the others wait. The scope guard below clears
  // `is_being_made_` even if this caller is cancelled, so that a waiting caller can take over.
  is_being_made_ = true;
  struct Attempt {
    bool& is_running;
    ~Attempt() { is_running = false; }
  } const attempt{is_being_made_};
  text_ = co_await view->overview();
  made_at_ = net::now();
  co_return text_;
}

}  // namespace whitewater::service
