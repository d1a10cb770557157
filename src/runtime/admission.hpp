// Admission is the queue in which clients' writes, or their linearizable reads, wait while the replica has enough work
// in flight. Requests leave it in fair order between clients, weighted by their cost. The ReplicaLoop owns it, and it
// runs on the replica's thread. It never calls the replica.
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
    std::string command{};  // The encoded command of a write. It is empty for a read.
  };

  Admission() = default;
  ~Admission() {
    while (!is_empty()) release(arrivals_.front());
  }
  Admission(const Admission&) = delete;
  Admission& operator=(const Admission&) = delete;

  [[nodiscard]] bool is_empty() const { return arrivals_.empty(); }
  [[nodiscard]] std::size_t size() const { return count_; }
  // Returns true if a new request can bypass the queue. `under_way` is the total cost of the requests in flight.
  [[nodiscard]] bool is_open(std::size_t under_way) const { return is_empty() && under_way < window_.size(); }
  [[nodiscard]] replica::AdmissionWindow& window() { return window_; }
  // Returns true if some client (flow) has many requests waiting. Many clients with one request each do not count as a
  // flood.
  [[nodiscard]] bool is_flooded() const {
    return count_ > flood_requests_min + flood_requests_per_flow * turns_.flow_count();
  }
  // Protects low-volume clients while another client floods this member. Call it for every request while is_flooded()
  // is true.
  //
  // A client (`flow`) with no queued requests counts as low-volume. Its request lowers the limit on requests in flight
  // for all clients. The flood then waits in this fair queue instead of in the Raft log, where nobody could overtake
  // it.
  void on_call(base::Flow flow, base::Instant now) {
    if (!turns_.has_flow(flow)) window_.on_modest_client(now);
  }

  // Queues the request. It stays queued until take() or take_older() returns it, or until its waiter is destroyed.
  void add(base::Instant now, Request request) {
    service::Waiter<Outcome>& waiter = *request.waiter;
    auto queued = std::make_unique<Queued>(count_);
    queued->request = std::move(request);
    queued->since = now;
    turns_.push(waiter.flow(), *queued);
    arrivals_.push_back(*queued);
    waiter.set_queued(std::move(queued));
  }

  // Removes and returns the next request in fair order. Returns nullopt if the queue is empty, if the admission window
  // is full, or if `has_room` rejects the request's size in bytes.
  template <class HasRoom>
  [[nodiscard]] std::optional<Request> take(base::Instant now, std::size_t under_way, HasRoom has_room) {
    auto* next = static_cast<Queued*>(turns_.front());
    if (next == nullptr) return std::nullopt;
    const std::size_t bytes = next->request.command.size();
    const std::size_t cost = bytes + replica::AdmissionWindow::request_cost;
    const bool is_full = under_way >= window_.size();
    if (is_full) window_.on_full(now);
    // A small request from a low-volume client may exceed the limit on requests in flight, so that it need not wait for
    // a batch or a large write to finish.
    const bool overtakes = turns_.is_front_sparse() && bytes <= turn_cost &&
                           under_way < std::max(window_.size(), filled_to_) + sparse_cost_max;
    if ((is_full && !overtakes) || !has_room(bytes)) return std::nullopt;
    if (!is_full) filled_to_ = under_way + cost;
    turns_.charge(cost);
    return release(*next);
  }

  // Removes and returns the oldest request if it was queued at or before the time `than`.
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
  // The bytes in flight just after take() last admitted a request because there was room in `window_`. The value can
  // exceed `window_.size()`, because take() checks for room before it adds the request's bytes.
  std::size_t filled_to_ = 0;
  base::SharedCount count_;
  base::FairQueue turns_{turn_cost};
  boost::intrusive::list<Queued, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>
      arrivals_;
};

}  // namespace whitewater::runtime
