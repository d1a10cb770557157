// AccessModel: who may write what, by etcd's rules, for the few users and commands of a simulated run. It shares no code
// with kv::Rights. The replay of the committed log asks it which commands have an effect.
#pragma once

#include <map>
#include <string>

#include "kv/types.hpp"

namespace whitewater::sim {

// Beside root there is one user, and one role whose permissions are for single keys.
inline constexpr const char* app_user = "app";
inline constexpr const char* app_role = "keys";

class AccessModel {
 public:
  [[nodiscard]] bool allows(const kv::Actor& actor, const kv::Command& command) const;
  // A change that was allowed.
  void apply(const kv::ChangeAuth& change);

 private:
  [[nodiscard]] bool may_write(const std::string& key, bool also_reads) const;

  bool is_enabled_ = false;
  bool has_role_ = false;
  std::map<std::string, kv::Access> permissions_;
};

}  // namespace whitewater::sim
