#include "discovery/kubernetes/watch_fsm.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/assert.hpp"

namespace whitewater::discovery {

namespace {

// The maximum number of pages in one LIST. The limit on pods does not guarantee that a LIST ends, because pages may be
// short or empty.
constexpr std::uint32_t pages_max = 1000;

std::int64_t in_ms(base::Duration d) { return std::chrono::duration_cast<base::milliseconds>(d).count(); }

// Returns true if a retry with the same resource version cannot succeed. That is the case if the version is too old or
// newer than the server's, or if the response for it is too large.
bool is_version_useless(const PodFailure& failure) {
  return failure.kind == PodFailure::Kind::gone || failure.kind == PodFailure::Kind::refused ||
         failure.kind == PodFailure::Kind::too_large;
}

}  // namespace

PodFailure failure_of_status(int http_status, base::Duration retry_after) {
  if (http_status == 410 || http_status == 504) return {PodFailure::Kind::gone};
  if (http_status == 429 || http_status == 503) return {PodFailure::Kind::throttled, retry_after};
  return {PodFailure::Kind::refused};
}

KubernetesWatchFsm::KubernetesWatchFsm(KubernetesWatchOptions options, base::Rng rng)
    : options_(std::move(options)),
      rng_(rng),
      pods_(OwnPods(options_.own_name)),
      backoff_(options_.backoff_min, options_.backoff_max) {
  WW_ASSERT(options_.backoff_min > base::Duration(0));
  WW_ASSERT(options_.backoff_min <= options_.backoff_max);
}

PodStep KubernetesWatchFsm::next_step() {
  if (pending_wait_ > base::Duration(0)) return PodWait{std::exchange(pending_wait_, base::Duration(0))};
  if (state_ == State::watching) {
    WW_ASSERT(!version_.empty());
    has_new_version_ = false;
    const auto spread_ms = static_cast<std::uint64_t>(in_ms(options_.watch_spread));
    return PodWatchRequest{version_, options_.watch_min + base::milliseconds(rng_.in_range(0, spread_ms))};
  }
  if (!continue_token_.empty()) return PodListRequest{"", continue_token_};
  if (wants_newest_) return PodListRequest{"", ""};
  return PodListRequest{version_.empty() ? "0" : version_, ""};
}

void KubernetesWatchFsm::want_list() {
  restart_list();
  pending_wait_ = base::Duration(0);
  state_ = State::listing;
}

std::vector<PodChange> KubernetesWatchFsm::on_page(PodPage page) {
  WW_ASSERT(state_ == State::listing);
  WW_ASSERT(!page.resource_version.empty());
  for (auto& pod : page.pods) keep(std::move(pod));
  const bool is_full = pages_.size() + own_pages_.size() == kubernetes_pods_max && !pods_.own().are_known();
  // If the list has reached kubernetes_pods_max pods or exceeded pages_max pages, request no more pages and continue
  // with the pods read so far.
  if (is_full || ++page_count_ > pages_max) page.continue_token.clear();
  continue_token_ = std::move(page.continue_token);
  if (!continue_token_.empty()) return {};
  version_ = std::move(page.resource_version);
  std::move(pages_.begin(), pages_.end(), std::back_inserter(own_pages_));
  auto changes = pods_.replace(std::exchange(own_pages_, {}));
  restart_list();
  wants_newest_ = false;
  is_known_ = true;
  ++list_count_;
  state_ = State::watching;
  return changes;
}

// Adds `pod` to the result of the Kubernetes LIST in progress, which holds at most kubernetes_pods_max pods. If the
// result is full, a pod of this member's StatefulSet replaces an unrelated pod, and any other pod is dropped.
void KubernetesWatchFsm::keep(Pod pod) {
  const bool is_own = pods_.own().include(pod.name);
  const bool is_full = pages_.size() + own_pages_.size() == kubernetes_pods_max;
  if (is_full && (!is_own || pages_.empty())) return;
  if (is_full) pages_.pop_back();
  (is_own ? own_pages_ : pages_).push_back(std::move(pod));
}

std::vector<PodChange> KubernetesWatchFsm::on_event(const WatchEvent& event) {
  if (state_ != State::watching) return {};
  if (event.type == WatchEvent::Type::error) {
    const auto failure = failure_of_status(event.status.code, base::Duration(0));
    wants_newest_ = wants_newest_ || is_version_useless(failure);
    state_ = State::listing;
    return {};
  }
  has_new_version_ = has_new_version_ || event.resource_version != version_;
  version_ = event.resource_version;
  return pods_.apply(event);
}

void KubernetesWatchFsm::on_failure(const PodFailure& failure) {
  const bool was_newest = std::exchange(wants_newest_, wants_newest_ || is_version_useless(failure));
  restart_list();
  state_ = State::listing;
  // A response can be too large because the API server ignored the page limit, as it does when it serves a LIST from
  // its cache. The retry asks for the newest state, which is always sent in pages. That should succeed at once, so no
  // backoff is needed.
  if (failure.kind == PodFailure::Kind::too_large && !was_newest) return;
  const bool is_throttled = failure.kind == PodFailure::Kind::throttled;
  back_off(is_throttled ? std::min(failure.retry_after, options_.retry_after_max) : base::Duration(0));
}

void KubernetesWatchFsm::on_watch_end(base::Duration lived, StreamEnd end) {
  const bool is_closed = state_ == State::watching && end == StreamEnd::closed;
  const bool is_healthy = lived >= options_.healthy_after;
  if (is_healthy) {
    failures_in_a_row_ = 0;
    backoff_.reset();
  }
  if (!is_closed || !has_new_version_) state_ = State::listing;
  if (!is_closed || !is_healthy) back_off(base::Duration(0));
}

void KubernetesWatchFsm::restart_list() {
  continue_token_.clear();
  pages_.clear();
  own_pages_.clear();
  page_count_ = 0;
}

// Schedules a wait of `at_least` plus a random duration of up to the current backoff (full jitter). The jitter keeps
// members that have lost the same API server from all reconnecting at once.
void KubernetesWatchFsm::back_off(base::Duration at_least) {
  ++failures_in_a_row_;
  const auto bound_ms = static_cast<std::uint64_t>(in_ms(backoff_.take_wait()));
  pending_wait_ = at_least + base::milliseconds(rng_.in_range(1, std::max<std::uint64_t>(bound_ms, 1)));
}

}  // namespace whitewater::discovery
