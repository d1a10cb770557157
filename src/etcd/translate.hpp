// etcd's flags and environment as the options of `whitewater serve`, for tools that start a program called `etcd`: test
// suites, Patroni, pifpaf. Pure.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace whitewater::etcd {

struct Translation {
  std::vector<std::string> arguments;  // of `whitewater`, its name left out
  std::vector<std::string> warnings;   // flags that have no effect here
  std::string refusal;                 // why it does not start; empty: it does
  bool is_version = false;             // only the version is asked for
  // Files that the arguments name, and that have to be made if they are missing; empty: none.
  std::string self_signed_file;  // a certificate and its key
  std::string secret_file;
  std::string secret_seed;  // what the secret follows from
};

// `arguments`: without the program's name. A flag outweighs its variable, ETCD_NAME for --name.
[[nodiscard]] Translation translate(const std::vector<std::string>& arguments,
                                    const std::map<std::string, std::string>& environment);

}  // namespace whitewater::etcd
