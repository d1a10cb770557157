// What etcd's settings become: the arguments of `whitewater serve`, or a refusal. Plain data.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace whitewater::etcd {

struct Translation {
  std::vector<std::string> arguments;  // of `whitewater`, its name left out
  std::vector<std::string> warnings;   // what is not honoured as it was given
  std::string refusal;                 // why it does not start; empty: it does
  std::string refusal_without_data;    // the same, unless the data directory is a member's
  bool is_version = false;             // only the version is asked for
  bool is_help = false;
  std::string data_dir;
  // Files that the arguments name, and that have to be made if they are missing; empty: none.
  std::string self_signed_file;  // a certificate and its key
  int self_signed_years = 0;
  std::string secret_file;
  std::vector<std::string> secret_seeds;  // what the secrets follow from
  bool replaces_secret = false;           // also if its file exists

  void add(std::string_view option, const std::string& value) {
    arguments.push_back("--" + std::string(option) + "=" + value);
  }
  // The first cause is kept: later ones often follow from it.
  void refuse(std::string why) {
    if (refusal.empty()) refusal = std::move(why);
  }
};

}  // namespace whitewater::etcd
