#include "base/fair_queue.hpp"

#include <algorithm>

#include "base/assert.hpp"

namespace whitewater::base {
namespace {

// The maximum cost that is charged for one item, as a multiple of the cost allowed per round-robin turn. It limits how
// many turns a connection has to skip after an expensive item, and thus how long front() loops.
constexpr std::uint64_t charged_quanta_max = 256;

}  // namespace

FairQueue::Node& FairQueue::node_in(Round& round, Key key) {
  const auto [place, is_new] = nodes_.try_emplace(key);
  Node& node = place->second;
  if (is_new) {
    node.key = key;
    node.credit = quantum_;
    round.sparse.push_back(node);
  }
  return node;
}

void FairQueue::push(Flow flow, Item& item) {
  WW_ASSERT(!item.is_queued());
  WW_ASSERT(flow.client == 0 || !flow.is_own());
  Node* client = flow.client != 0 ? &node_in(clients_, {flow.client, 0}) : nullptr;
  Node& connection = node_in(client != nullptr ? client->connections : clients_, {flow.client, flow.connection});
  connection.client = client;
  connection.items.push_back(item);
}

FairQueue::Node* FairQueue::pick(Round& round) {
  while (!round.sparse.empty() || !round.busy.empty()) {
    const bool is_sparse = !round.sparse.empty();
    Node& node = (is_sparse ? round.sparse : round.busy).front();
    const bool is_in_debt = node.credit <= 0;
    if (is_in_debt) {
      node.credit += quantum_;
    } else if (!node.items.empty()) {
      is_front_sparse_ = is_sparse;
      return &node;
    } else if (Node* connection = pick(node.connections)) {
      is_front_sparse_ |= is_sparse;
      return connection;
    }
    node.unlink();
    // As in FQ-CoDel, newly active flows (connections or clients) are in the `sparse` list and are served first. Move
    // an emptied sparse flow to the `busy` list instead of forgetting it. Otherwise a flow that queues one item at a
    // time would always count as new, and could starve the others.
    if (is_in_debt || (is_sparse && !round.busy.empty())) {
      round.busy.push_back(node);
    } else {
      nodes_.erase(Key(node.key));
    }
  }
  return nullptr;
}

FairQueue::Item* FairQueue::front() {
  front_ = pick(clients_);
  return front_ != nullptr ? &front_->items.front() : nullptr;
}

void FairQueue::charge(std::uint64_t cost) {
  WW_ASSERT(front_ != nullptr);
  const auto charged =
      static_cast<std::int64_t>(std::min(cost, charged_quanta_max * static_cast<std::uint64_t>(quantum_)));
  front_->credit -= charged;
  if (front_->client != nullptr) front_->client->credit -= charged;
}

}  // namespace whitewater::base
