// This file computes SHA-256 with OpenSSL, either in one call or incrementally. It does no I/O and may be used from any
// thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

struct evp_md_ctx_st;

namespace whitewater::base {

inline constexpr std::size_t digest_bytes = 32;

class Sha256 {
 public:
  Sha256();

  void add(std::string_view bytes);
  // Returns the digest of all added bytes. Call it only once, after the last add().
  [[nodiscard]] std::string take_digest();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

[[nodiscard]] std::string sha256(std::string_view bytes);
// Returns the first 64 bits of the SHA-256 digest, for use as an id. The result is never 0, because 0 means "no id".
[[nodiscard]] std::uint64_t id_by_sha256(std::string_view bytes);

}  // namespace whitewater::base
