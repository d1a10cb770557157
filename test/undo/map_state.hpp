// A state that is a map in memory.
#pragma once

#include <map>

#include "undo/state.hpp"

namespace whitewater::undo {

class MapState final : public State {
 public:
  struct Pair {
    std::string value;
    kv::Revision revision = 2;
    kv::LeaseId lease = 0;
  };
  explicit MapState(std::map<std::string, Pair, std::less<>> pairs) : pairs_(std::move(pairs)) {}

  void list(const Selection&, const VisitKey& visit) const override {
    for (const auto& [key, pair] : pairs_) visit(key, {pair.revision, 0});
  }
  void read(std::vector<Wanted> wanted, const Visit& visit) const override {
    for (const Wanted& one : wanted) {
      const auto found = pairs_.find(one.key);
      if (found == pairs_.end()) continue;
      const Pair& pair = found->second;
      visit(one.tag, {pair.revision, 0}, {false, one.key, pair.revision, 1, pair.lease, pair.value});
    }
  }

 private:
  std::map<std::string, Pair, std::less<>> pairs_;
};

}  // namespace whitewater::undo
