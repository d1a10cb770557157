// `whitewater create-secret`: makes the members' secret or certificates inside the Kubernetes cluster, for a chart that was
// rendered without one and so cannot keep a random value. Never reads or replaces a Secret. Runs a reactor of its own.
#pragma once

#include <map>
#include <string>
#include <vector>

namespace whitewater::cli {

struct SecretOrder {
  std::string name;
  std::map<std::string, std::string> labels;
  std::vector<std::string> hosts;  // of a certificate; empty: a random secret
};

// Returns the exit code. May replace this process by the executable for epoll.
[[nodiscard]] int create_secret(const SecretOrder& order, char** argv);

}  // namespace whitewater::cli
