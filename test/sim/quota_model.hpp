// QuotaModel: which puts the limits by prefix refuse. It counts all keys anew for each, and shares no code with the store.
// The replay of the committed log asks it.
#pragma once

#include <map>
#include <string>

#include "kv/types.hpp"

namespace whitewater::sim {

class QuotaModel {
 public:
  void apply(const kv::ChangeQuota& change);
  // False: the put is refused. Otherwise it counts from now on.
  [[nodiscard]] bool try_put(const std::string& key, std::size_t value_bytes);
  void remove(const std::string& key) { bytes_.erase(key); }

 private:
  std::map<std::string, kv::Quota> quotas_;
  std::map<std::string, std::uint64_t> bytes_;  // of each key with its value
};

}  // namespace whitewater::sim
