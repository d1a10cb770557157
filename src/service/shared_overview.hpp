// SharedOverview caches one cluster overview for all viewers of the cluster's web page. Building an overview sends
// requests to every other member, so that cost must not grow with the number of viewers. The OperatorService owns this
// object, and it runs on the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"
#include "service/operator_view.hpp"

namespace whitewater::service {

class SharedOverview {
 public:
  // How long a cached overview is reused. It equals the polling interval of the web page.
  static constexpr base::Duration lifetime = base::seconds(2);

  // Returns the cached overview, or builds a new one if the cached one has expired. `view` must outlive the call.
  net::Awaitable<std::string> get(OperatorView* view);

 private:
  std::string text_;
  std::optional<base::Instant> made_at_;
  bool is_being_made_ = false;
};

}  // namespace whitewater::service
