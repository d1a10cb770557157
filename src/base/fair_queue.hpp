// FairQueue shares capacity fairly between clients, and between the connections of each client, according to the cost
// of their items. It uses deficit round robin in which a previously idle flow goes first, as in FQ-CoDel (RFC 8290). An
// item's cost is charged after it is served, so the cost may be a measured time. The queue keeps no state for a flow
// that has been idle for a round. It does no I/O and must be used from one thread.
#pragma once

#include <boost/intrusive/list.hpp>
#include <boost/unordered/unordered_node_map.hpp>
#include <cstddef>
#include <cstdint>
#include <utility>

#include "base/flow.hpp"

namespace whitewater::base {

class FairQueue {
 private:
  using Hook = boost::intrusive::list_base_hook<boost::intrusive::tag<FairQueue>,
                                                boost::intrusive::link_mode<boost::intrusive::auto_unlink>>;
  template <class T>
  using List =
      boost::intrusive::list<T, boost::intrusive::base_hook<Hook>, boost::intrusive::constant_time_size<false>>;

 public:
  // The base class of queued items. An item removes itself from the queue when it is destroyed.
  class Item : public Hook {
   public:
    [[nodiscard]] bool is_queued() const { return Hook::is_linked(); }
    void dequeue() { Hook::unlink(); }
  };

  // `quantum` is the cost that a flow may incur in one round-robin turn.
  explicit FairQueue(std::uint64_t quantum) : quantum_(static_cast<std::int64_t>(quantum)) {}
  ~FairQueue() = default;
  FairQueue(const FairQueue&) = delete;
  FairQueue& operator=(const FairQueue&) = delete;

  void push(Flow flow, Item& item);
  // has_flow() returns whether the queue is tracking the connection `flow`. flow_count() returns the number of tracked
  // connections and clients. The queue forgets a connection or client that has nothing queued when its turn comes.
  [[nodiscard]] bool has_flow(Flow flow) const { return nodes_.contains({flow.client, flow.connection}); }
  [[nodiscard]] std::size_t flow_count() const { return nodes_.size(); }
  // Returns the item to serve next without removing it, or nullptr if the queue is empty.
  [[nodiscard]] Item* front();
  // is_front_sparse() returns whether the flow of the item last returned by front() was idle until recently (a "sparse"
  // flow in FQ-CoDel). charge() charges `cost` to that flow.
  [[nodiscard]] bool is_front_sparse() const { return is_front_sparse_; }
  void charge(std::uint64_t cost);

 private:
  using Key = std::pair<std::uint64_t, std::uint64_t>;
  struct Node;
  struct Round {
    List<Node> sparse;
    List<Node> busy;
  };
  // A participant in the round robin: either a connection with its queued items, or a client with its connections.
  struct Node : Hook {
    Key key;
    std::int64_t credit = 0;
    Node* client = nullptr;
    List<Item> items;
    Round connections;
  };

  Node& node_in(Round& round, Key key);
  // Returns the connection whose queued item is to be served next, or nullptr if nothing is queued. `round` is a
  // round-robin list of clients or connections.
  [[nodiscard]] Node* pick(Round& round);

  std::int64_t quantum_;
  Round clients_;
  boost::unordered_node_map<Key, Node> nodes_;
  Node* front_ = nullptr;
  bool is_front_sparse_ = false;
};

}  // namespace whitewater::base
