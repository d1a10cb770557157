// Admission: where clients' writes, or their linearizable reads, wait while the replica has enough under way. They go on in
// fair turns by their cost. Owned by the ReplicaLoop; the replica's thread. It does not call the replica.
#pragma once

#include <algorithm>
#include <boost/intrusive/list.hpp>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "base/fair_queue.hpp"
#include "base/shared_count.hpp"
#include "replica/admission_window.hpp"
#include "service/waiter.hpp"

namespace whitewater::runtime {

template <class Outcome>
class Admission {
 public:
  struct Request {
    service::Waiter<Outcome>* waiter = nullptr;
    base::Instant accepted{};
    std::string command{};  // of a write
  };

  Admission() = default;
  ~Admission() {
    while (!is_empty()) release(arrivals_.front());
  }
  Admission(const Admission&) = delete;
  Admission& operator=(const Admission&) = delete;

  [[nodiscard]] bool is_empty() const { return arrivals_.empty(); }
  [[nodiscard]] std::size_t size() const { return count_; }
  // A request need not wait while this cost is under way.
  [[nodiscard]] bool is_open(std::size_t under_way) const { return is_empty() && under_way < window_.size(); }
  [[nodiscard]] replica::AdmissionWindow& window() { return window_; }
  // Some flow has many requests waiting. A crowd of clients with one request each is no flood.
  [[nodiscard]] bool is_flooded() const {
    return count_ > flood_requests_min + flood_requests_per_flow * turns_.flow_count();
  }
  // While it is_flooded(): for each request of a client, also one of the other kind.
  void on_call(base::Flow flow, base::Instant now) {
    if (!turns_.has_flow(flow)) window_.on_modest_client(now);
  }

  // Until it is taken, or its waiter is destroyed.
  void add(base::Instant now, Request request) {
    service::Waiter<Outcome>& waiter = *request.waiter;
    auto queued = std::make_unique<Queued>(count_);
    queued->request = std::move(request);
    queued->since = now;
    turns_.push(waiter.flow(), *queued);
    arrivals_.push_back(*queued);
    waiter.set_queued(std::move(queued));
  }

  // The request whose turn it is, if the window is open and the replica has room for so many bytes.
  template <class HasRoom>
  [[nodiscard]] std::optional<Request> take(base::Instant now, std::size_t under_way, HasRoom has_room) {
    auto* next = static_cast<Queued*>(turns_.front());
    if (next == nullptr) return std::nullopt;
    const std::size_t bytes = next->request.command.size();
    const std::size_t cost = bytes + replica::AdmissionWindow::request_cost;
    const bool is_full = under_way >= window_.size();
    if (is_full) window_.on_full(now);
    // A modest client need not wait for the end of a batch, or of a large write.
    const bool overtakes = turns_.is_front_sparse() && bytes <= turn_cost &&
                           under_way < std::max(window_.size(), filled_to_) + sparse_cost_max;
    if ((is_full && !overtakes) || !has_room(bytes)) return std::nullopt;
    if (!is_full) filled_to_ = under_way + cost;
    turns_.charge(cost);
    return release(*next);
  }

  // The oldest request, if it has waited since then.
  [[nodiscard]] std::optional<Request> take_older(base::Instant than) {
    if (is_empty() || arrivals_.front().since > than) return std::nullopt;
    return release(arrivals_.front());
  }

 private:
  static constexpr std::size_t turn_cost = 16UL << 10;
  static constexpr std::size_t sparse_cost_max = 128UL << 10;
  static constexpr std::size_t flood_requests_min = 32;
  static constexpr std::size_t flood_requests_per_flow = 4;

  using Hook = boost::intrusive::list_base_hook<boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
  struct Queued final : service::QueuedRequest, base::FairQueue::Item, Hook {
    explicit Queued(base::SharedCount& count) : counted(count) {}
    base::Counted counted;
    Request request;
    base::Instant since;
  };

  static Request release(Queued& queued) {
    Request request = std::move(queued.request);
    request.waiter->set_queued(nullptr);
    return request;
  }

  replica::AdmissionWindow window_;
  std::size_t filled_to_ = 0;  // by the last request that the window has let in
  base::SharedCount count_;
  base::FairQueue turns_{turn_cost};
  boost::intrusive::list<Queued, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      arrivals_;
};

}  // namespace whitewater::runtime
