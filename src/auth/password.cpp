#include "auth/password.hpp"

#include <crypt.h>

#include <array>
#include <memory>

#include "base/assert.hpp"
#include "net/keys.hpp"

namespace whitewater::auth {
namespace {

constexpr std::size_t password_bytes_max = 72;
constexpr std::size_t password_hash_bytes = 60;

// Hashes `password` with the cost and salt in `setting`. Returns an empty string if `setting` is invalid.
std::string bcrypt(const std::string& password, const char* setting) {
  const auto work = std::make_unique<crypt_data>();
  const char* hash = crypt_rn(password.c_str(), setting, work.get(), sizeof *work);
  return hash == nullptr ? std::string() : hash;
}

}  // namespace

bool is_usable_password(std::string_view password) {
  return password.size() <= password_bytes_max && password.find('\0') == std::string_view::npos;
}

std::string hash_password(const std::string& password, unsigned cost) {
  WW_ASSERT(is_usable_password(password));
  std::array<char, CRYPT_GENSALT_OUTPUT_SIZE> buffer{};
  const char* setting = crypt_gensalt_rn("$2b$", cost, nullptr, 0, buffer.data(), buffer.size());
  WW_ASSERT(setting != nullptr);
  std::string hash = bcrypt(password, setting);
  WW_ASSERT(is_password_hash(hash));
  return hash;
}

bool is_password_hash(std::string_view text) {
  const bool is_bcrypt = text.starts_with("$2a$") || text.starts_with("$2b$") || text.starts_with("$2y$");
  return is_bcrypt && text.size() == password_hash_bytes;
}

bool check_password(const std::string& password, const std::string& hash, unsigned cost) {
  if (!is_usable_password(password)) return false;
  if (is_password_hash(hash)) return net::are_equal_secrets(bcrypt(password, hash.c_str()), hash);
  (void)hash_password(password, cost);
  return false;
}

}  // namespace whitewater::auth
