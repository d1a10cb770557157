// FairQueue: clients take turns by cost, and so do the connections of one client. It is deficit round robin in which a flow
// that was idle goes first, as in FQ-CoDel (RFC 8290). The cost is charged afterwards, so it may be a measured time. It
// holds nothing for a flow that has been idle for a round. Pure; one thread.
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
  // It leaves the queue when it is destroyed.
  class Item : public Hook {
   public:
    [[nodiscard]] bool is_queued() const { return Hook::is_linked(); }
    void dequeue() { Hook::unlink(); }
  };

  // `quantum`: what a flow may cost in one turn.
  explicit FairQueue(std::uint64_t quantum) : quantum_(static_cast<std::int64_t>(quantum)) {}
  ~FairQueue() = default;
  FairQueue(const FairQueue&) = delete;
  FairQueue& operator=(const FairQueue&) = delete;

  void push(Flow flow, Item& item);
  // These two count the flows that have items, or have had some in the last round.
  [[nodiscard]] bool has_flow(Flow flow) const { return nodes_.contains({flow.client, flow.connection}); }
  [[nodiscard]] std::size_t flow_count() const { return nodes_.size(); }
  // The item whose turn it is, which stays queued; null: there is none.
  [[nodiscard]] Item* front();
  // These two are about the item that front() has returned last. Its flow has had no turn lately:
  [[nodiscard]] bool is_front_sparse() const { return is_front_sparse_; }
  void charge(std::uint64_t cost);

 private:
  using Key = std::pair<std::uint64_t, std::uint64_t>;
  struct Node;
  struct Round {
    List<Node> sparse;
    List<Node> busy;
  };
  // A connection, which has items, or a client, which has connections.
  struct Node : Hook {
    Key key;
    std::int64_t credit = 0;
    Node* client = nullptr;
    List<Item> items;
    Round connections;
  };

  Node& node_in(Round& round, Key key);
  // The connection whose turn it is.
  [[nodiscard]] Node* pick(Round& round);

  std::int64_t quantum_;
  Round clients_;
  boost::unordered_node_map<Key, Node> nodes_;
  Node* front_ = nullptr;
  bool is_front_sparse_ = false;
};

}  // namespace whitewater::base
