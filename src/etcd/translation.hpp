// The result of translating etcd's settings, which is either the arguments for `whitewater serve` or a reason to refuse
// the start. It is plain data.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace whitewater::etcd {

struct Translation {
  // The arguments for `whitewater`, without the program's name.
  std::vector<std::string> arguments;
  // Warnings about settings that are ignored or adjusted.
  std::vector<std::string> warnings;
  // The reason why the member must not start, or empty if it may start.
  std::string refusal;
  // Like `refusal`, but it prevents the start only if the data directory has never belonged to a cluster member.
  std::string refusal_without_data;
  // Whether the user only asked for the version.
  bool is_version = false;
  bool is_help = false;
  std::string data_dir;
  // `self_signed_file` and `secret_file` are files that the arguments refer to, and that must be created if they are
  // missing. An empty path means that the file is not needed.
  std::string self_signed_file;  // The PEM file with the self-signed certificate and its key.
  int self_signed_years = 0;
  std::string secret_file;
  // `secret_file` gets one peer secret for each of these strings, namely the string's SHA-256.
  std::vector<std::string> secret_seeds;
  // Whether `secret_file` is rewritten even if it already exists.
  bool replaces_secret = false;

  void add(std::string_view option, const std::string& value) {
    arguments.push_back("--" + std::string(option) + "=" + value);
  }
  // Records a reason to refuse the start. Only the first reason is kept, because later ones are often its consequences.
  void refuse(std::string why) {
    if (refusal.empty()) refusal = std::move(why);
  }
};

}  // namespace whitewater::etcd
