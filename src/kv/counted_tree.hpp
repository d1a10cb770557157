// CountedTree is a B+-tree that holds IndexEntry objects in key order. For each child, an inner node stores how many
// entries its subtree has, and how many of them are alive (not deleted). The rank of a key therefore costs one descent.
// The tree knows nothing about revisions or histories. KeyIndex owns it, and it is single-threaded and deterministic.
//
// A leaf holds up to 64 entries and one "alive" bit for each, so a rank within a leaf is a population count and reads
// no entry. Keys that are inserted in ascending order fill their leaves completely, because a split at the right edge
// moves nothing. A node that is less than a quarter full is merged with a neighbour if the two fit into one node.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <vector>

#include "kv/index_entry.hpp"

namespace whitewater::kv {

class CountedTree {
 public:
  static constexpr unsigned fanout = 64;
  // The maximum depth of the tree. With 64 entries per leaf and at least two children per node, this depth allows more
  // keys than fit in memory.
  static constexpr unsigned depth_max = 40;

  struct Node;
  struct Leaf;
  struct Inner;

  struct Rank {
    std::size_t alive = 0;
    std::size_t total = 0;
  };

  // The path from the root to the position in a leaf where a key is or would be inserted. It becomes invalid when the
  // tree is changed through another Path.
  struct Path {
    std::array<Node*, depth_max> node{};
    std::array<unsigned, depth_max> position{};
    unsigned depth = 0;  // The level of the leaf, so node[depth] is the leaf and position[depth] is the slot in it.
  };

  // Iterates over the entries in key order. Any change to the tree invalidates the cursor.
  class Cursor {
   public:
    Cursor(const Leaf* leaf, unsigned position) : leaf_(leaf), position_(position) { settle(); }
    [[nodiscard]] bool is_valid() const { return leaf_ != nullptr; }
    [[nodiscard]] IndexEntry* entry() const;
    void next() {
      prefetch();
      ++position_;
      settle();
    }

   private:
    void settle();
    void prefetch() const;
    const Leaf* leaf_;
    unsigned position_;
  };

  // Bulk-loads an empty tree from the bottom up, with full leaves. The tree is valid only after the builder has been
  // destroyed.
  class Builder {
   public:
    explicit Builder(CountedTree& tree);
    ~Builder();
    Builder(const Builder&) = delete;
    Builder& operator=(const Builder&) = delete;

    // Appends an entry for `key`, which must be greater than all keys appended before. The caller must have finished
    // calling IndexEntry::push() on the earlier entries, because this function may read whether they are deleted.
    IndexEntry* append(std::string_view key);

   private:
    CountedTree& tree_;
    std::vector<Node*> leaves_;
  };

  CountedTree();
  ~CountedTree();
  CountedTree(const CountedTree&) = delete;
  CountedTree& operator=(const CountedTree&) = delete;

  [[nodiscard]] Path locate(std::string_view key) const;
  // Returns the entry at `path` if its key is `key`, and null otherwise.
  [[nodiscard]] static IndexEntry* entry_at(const Path& path, std::string_view key);
  [[nodiscard]] IndexEntry* find(std::string_view key) const { return entry_at(locate(key), key); }

  // Inserts an entry for `key`, which must not be in the tree yet. The new entry is not alive. `path` must be the
  // result of locate(key), and leads to the new entry afterwards.
  IndexEntry* insert(Path& path, std::string_view key);
  void set_alive(const Path& path, bool alive);
  // Removes the entry at `path` from the tree and frees it.
  void erase(Path& path);

  // Returns the number of entries that sort before `key`.
  [[nodiscard]] Rank rank(std::string_view key) const;
  [[nodiscard]] Rank size() const;
  [[nodiscard]] Cursor lower_bound(std::string_view key) const;
  [[nodiscard]] Cursor begin() const;

  // Checks the tree's key order, counts, depth and leaf links, and aborts if any of them is wrong.
  void check_basic() const;

 private:
  void add_counts(const Path& path, int alive, int total);
  unsigned split(Path& path, unsigned level);
  void shrink(Path& path);

  Node* root_;
};

}  // namespace whitewater::kv
