// SHA-256 of bytes that arrive in pieces, by OpenSSL. Pure; any thread.
#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace whitewater::backup {

inline constexpr std::size_t digest_bytes = 32;

class Sha256 {
 public:
  Sha256();

  void add(std::string_view bytes);
  // Once, at the end.
  [[nodiscard]] std::string take_digest();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

}  // namespace whitewater::backup
