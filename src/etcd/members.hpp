// etcd's flags about the cluster as options: how this member is reached, and how it founds or joins. Pure.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "etcd/settings.hpp"
#include "etcd/translation.hpp"

namespace whitewater::etcd {

// What the data directory says about this member.
struct FoundData {
  // Of etcd's data that is still to found its cluster, NAME=URL each. None or one: its member is alone.
  std::optional<std::vector<std::string>> founders;
  bool has_been_member = false;
  bool is_restored = false;  // and has not founded its cluster yet
  bool was_wiped_like_etcd = false;
};

// As in etcd, the data outweighs the --initial-* flags. Comes before add_members().
void follow_data(const FoundData& data, Settings& settings, Translation& out);
void add_members(const Settings& settings, Translation& out);

}  // namespace whitewater::etcd
