// WatchedRanges finds the subscribers (`Member`) that are interested in a key. Each subscriber registers a single key
// or a range of keys. The class knows nothing of changes or revisions, and does no I/O. A lookup takes O(log n) for n
// distinct ranges, plus O(log n) for each range that contains the key.
//
// The ranges are stored in a treap, which is a search tree ordered by range start and kept balanced by random heap
// priorities. Each node also records the furthest end of any range in its subtree, which makes it an interval tree
// (Cormen et al., Introduction to Algorithms, 14.3).
#pragma once

#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/rng.hpp"
#include "kv/index.hpp"

namespace whitewater::watch {

template <class Member>
class WatchedRanges {
 public:
  // `seed` determines the treap's random priorities. Clients must not be able to guess it, or they could degrade the
  // tree into a list.
  explicit WatchedRanges(std::uint64_t seed) : rng_(seed) {}

  [[nodiscard]] std::size_t count() const { return count_; }

  // Registers `member` for `range`. A member may be added several times, even with the same range.
  void add(const kv::KeyRange& range, Member* member) {
    ++count_;
    if (range.is_single()) {
      const auto place = keys_.lower_bound(range.begin());
      const bool is_known = place != keys_.end() && place->first == range.begin();
      (is_known ? place : keys_.emplace_hint(place, range.begin(), Members()))->second.push_back(member);
    } else {
      insert(root_, range, member);
    }
  }
  // Removes one registration of `member` for `range`. Call it once for each add().
  void remove(const kv::KeyRange& range, Member* member) {
    WW_ASSERT(count_ > 0);
    --count_;
    if (range.is_single()) {
      const auto place = keys_.find(range.begin());
      WW_ASSERT(place != keys_.end());
      if (take_out(place->second, member)) keys_.erase(place);
    } else {
      erase(root_, range, member);
    }
  }

  // Calls visit(Member&) once for each registration whose range contains `key`.
  template <class Visit>
  void for_each(std::string_view key, const Visit& visit) const {
    for_each_list(key, [&](const Members& members) {
      for (Member* member : members) visit(*member);
    });
  }
  // Works like for_each(), but skips the ranges that an earlier call with the same `round` has visited. `round` must be
  // at least 1.
  template <class Visit>
  void for_each_once(std::string_view key, std::uint64_t round, const Visit& visit) const {
    for_each_list(key, [&](const Members& members) {
      if (std::exchange(members.round, round) == round) return;
      for (Member* member : members) visit(*member);
    });
  }
  template <class Visit>
  void for_all(const Visit& visit) const {
    for (const auto& [key, members] : keys_) {
      for (Member* member : members) visit(*member);
    }
    for_all_below(root_.get(), visit);
  }

 private:
  struct Members : std::vector<Member*> {
    mutable std::uint64_t round = 0;
  };
  // The exclusive end of a range. An open end lies after every key.
  struct End {
    std::string_view key;
    bool is_open = false;
    [[nodiscard]] bool is_behind(std::string_view other) const { return is_open || other < key; }
    bool operator==(const End&) const = default;
    [[nodiscard]] bool operator<(const End& other) const { return !is_open && (other.is_open || key < other.key); }
  };
  struct Node {
    std::string begin;
    std::string end_key;
    bool is_open;
    std::uint64_t priority;
    Members members;
    std::unique_ptr<Node> left;
    std::unique_ptr<Node> right;
    // The node in this subtree, including this node, whose range ends last.
    const Node* furthest = nullptr;

    [[nodiscard]] End end() const { return {end_key, is_open}; }
    void find_furthest() {
      furthest = this;
      for (const Node* child : {left.get(), right.get()}) {
        if (child != nullptr && furthest->end() < child->furthest->end()) furthest = child->furthest;
      }
    }
  };
  using Tree = std::unique_ptr<Node>;

  [[nodiscard]] static End end_of(const kv::KeyRange& range) {
    return range.is_open() ? End{{}, true} : End{range.end(), false};
  }
  // Orders ranges by start and then by end. Returns a negative number if `range` belongs to the left of `node`, zero if
  // it is the node's range, and a positive number otherwise.
  [[nodiscard]] static int compare(const kv::KeyRange& range, const Node& node) {
    if (const int order = range.begin().compare(node.begin); order != 0) return order;
    const End end = end_of(range);
    return end < node.end() ? -1 : end == node.end() ? 0 : 1;
  }

  // Removes one occurrence of `member` from the list. Returns true if the list is then empty.
  static bool take_out(Members& members, Member* member) {
    const auto place = std::find(members.begin(), members.end(), member);
    WW_ASSERT(place != members.end());
    *place = members.back();
    members.pop_back();
    return members.empty();
  }

  // Rotates the subtree so that the child on `side` takes its parent's place.
  static void rotate(Tree& parent, Tree Node::* side, Tree Node::* other) {
    Tree child = std::move((*parent).*side);
    (*parent).*side = std::move((*child).*other);
    parent->find_furthest();
    (*child).*other = std::move(parent);
    parent = std::move(child);
  }

  void insert(Tree& tree, const kv::KeyRange& range, Member* member) {
    if (!tree) {
      const End end = end_of(range);
      tree = std::make_unique<Node>(Node{std::string(range.begin()), std::string(end.key), end.is_open, rng_.next(),
                                         Members{{member}}, nullptr, nullptr, nullptr});
      tree->find_furthest();
      return;
    }
    const int order = compare(range, *tree);
    if (order == 0) {
      tree->members.push_back(member);
      return;
    }
    const auto side = order < 0 ? &Node::left : &Node::right;
    insert((*tree).*side, range, member);
    if (((*tree).*side)->priority > tree->priority) rotate(tree, side, order < 0 ? &Node::right : &Node::left);
    tree->find_furthest();
  }

  static void erase(Tree& tree, const kv::KeyRange& range, Member* member) {
    WW_ASSERT(tree != nullptr);
    if (const int order = compare(range, *tree); order != 0) {
      erase(order < 0 ? tree->left : tree->right, range, member);
    } else if (take_out(tree->members, member)) {
      tree = merge(std::move(tree->left), std::move(tree->right));
      if (!tree) return;
    }
    tree->find_furthest();
  }

  // Joins two treaps into one. Every range in `left` must sort before every range in `right`.
  [[nodiscard]] static Tree merge(Tree left, Tree right) {
    if (!left) return right;
    if (!right) return left;
    if (left->priority > right->priority) {
      left->right = merge(std::move(left->right), std::move(right));
      left->find_furthest();
      return left;
    }
    right->left = merge(std::move(left), std::move(right->left));
    right->find_furthest();
    return right;
  }

  template <class Visit>
  void for_each_list(std::string_view key, const Visit& visit) const {
    if (const auto place = keys_.find(key); place != keys_.end()) visit(place->second);
    for_each_below(root_.get(), key, visit);
  }

  template <class Visit>
  static void for_each_below(const Node* node, std::string_view key, const Visit& visit) {
    if (node == nullptr || !node->furthest->end().is_behind(key)) return;
    for_each_below(node->left.get(), key, visit);
    if (key < node->begin) return;
    if (node->end().is_behind(key)) visit(node->members);
    for_each_below(node->right.get(), key, visit);
  }

  template <class Visit>
  static void for_all_below(const Node* node, const Visit& visit) {
    if (node == nullptr) return;
    for_all_below(node->left.get(), visit);
    for (Member* member : node->members) visit(*member);
    for_all_below(node->right.get(), visit);
  }

  base::Rng rng_;
  std::map<std::string, Members, std::less<>> keys_;
  Tree root_;
  std::size_t count_ = 0;
};

}  // namespace whitewater::watch
