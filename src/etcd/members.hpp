// Translates etcd's clustering flags into Whitewater options. These options set this member's address, and choose
// between bootstrapping and joining a cluster. The code does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// What the contents of the data directory reveal about this member.
struct FoundData {
  // The initial members, each as NAME=URL. It is set only if the directory holds etcd's data, from which a cluster is
  // still to be bootstrapped. A list of zero or one entries means a single-member cluster.
  std::optional<std::vector<std::string>> founders;
  bool has_been_member = false;
  // Whether the directory holds restored data from which no cluster has been bootstrapped yet.
  bool is_restored = false;
  bool was_wiped_like_etcd = false;
};

// Adjusts the settings to the contents of the data directory. As in etcd, existing data takes precedence over the
// --initial-* flags. Call it before add_members().
void follow_data(const FoundData& data, Settings& settings, Translation& out);
void add_members(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
