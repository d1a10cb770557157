// SHA-256 of bytes that are there at once or arrive in pieces, by OpenSSL. Pure; any thread.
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
  // Once, at the end.
  [[nodiscard]] std::string take_digest();

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

[[nodiscard]] std::string sha256(std::string_view bytes);
// The first 64 bits of the digest, as an id. Never 0, which means "none".
[[nodiscard]] std::uint64_t id_by_sha256(std::string_view bytes);

}  // namespace whitewater::base
