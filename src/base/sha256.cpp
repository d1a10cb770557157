#include "base/sha256.hpp"

#include <openssl/evp.h>

#include "base/assert.hpp"
#include "base/big_endian.hpp"

namespace whitewater::base {

Sha256::Sha256() : context_(EVP_MD_CTX_new(), &EVP_MD_CTX_free) {
  WW_ASSERT(context_ != nullptr);
  const int done = EVP_DigestInit_ex(context_.get(), EVP_sha256(), nullptr);
  WW_ASSERT(done == 1);
}

void Sha256::add(std::string_view bytes) {
  const int done = EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
  WW_ASSERT(done == 1);
}

std::string Sha256::take_digest() {
  std::string digest(digest_bytes, '\0');
  const int done = EVP_DigestFinal_ex(context_.get(), reinterpret_cast<unsigned char*>(digest.data()), nullptr);
  WW_ASSERT(done == 1);
  return digest;
}

std::string sha256(std::string_view bytes) {
  Sha256 sum;
  sum.add(bytes);
  return sum.take_digest();
}

std::uint64_t id_by_sha256(std::string_view bytes) {
  const auto id = get_big_endian<std::uint64_t>(sha256(bytes));
  return id == 0 ? 1 : id;
}

}  // namespace whitewater::base
