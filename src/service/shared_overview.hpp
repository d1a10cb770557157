// SharedOverview: one overview for all viewers of the cluster page. Making it takes questions to every other member,
// so its cost must not grow with the viewers. Owned by the OperatorService; the replica's thread.
#pragma once

#include <optional>
#include <string>

#include "base/time.hpp"
#include "service/operator_view.hpp"

namespace whitewater::service {

class SharedOverview {
 public:
  // As long as the page waits between two requests.
  static constexpr base::Duration lifetime = base::seconds(2);

  // `view` outlives the call.
  net::Awaitable<std::string> get(OperatorView* view);

 private:
  std::string text_;
  std::optional<base::Instant> made_at_;
  bool is_being_made_ = false;
};

}  // namespace whitewater::service
