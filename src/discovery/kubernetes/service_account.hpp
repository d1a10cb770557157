// ServiceAccount reads the token, the CA bundle and the namespace that the kubelet mounts into a pod. The kubelet can
// replace these files through a symbolic link at any time, so nothing is cached for long. This class never puts the
// token into a message, and its callers must not do so either. KubernetesSource owns it.
#pragma once

#include <string>

#include "base/error.hpp"
#include "base/time.hpp"

namespace whitewater::discovery {

inline constexpr auto service_account_folder_default = "/var/run/secrets/kubernetes.io/serviceaccount";
inline constexpr base::Duration token_kept_max = base::seconds(60);

class ServiceAccount {
 public:
  explicit ServiceAccount(std::string folder) : folder_(std::move(folder)) {}

  // Returns the token, which is cached for at most `token_kept_max`. Fails with `not_found` if there is no token, and
  // with `malformed` if it is not valid in an HTTP header.
  [[nodiscard]] base::Result<std::string> token(base::Instant now);
  // Drops the cached token, so that the next call of token() reads the file again. Call it when the API server has
  // rejected the token.
  void forget_token() { token_.clear(); }
  // Reads the CA bundle in PEM format, without caching it. Fails with `not_found` if the file is missing, and with
  // `malformed` if it holds no certificate.
  [[nodiscard]] base::Result<std::string> ca_bundle() const;
  [[nodiscard]] base::Result<std::string> name_space() const;
  [[nodiscard]] const std::string& folder() const { return folder_; }

 private:
  std::string folder_;
  std::string token_;
  base::Instant token_read_at_;
};

}  // namespace whitewater::discovery
