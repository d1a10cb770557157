// Passwords as etcd keeps them: bcrypt. Hashing and checking take tens of milliseconds on purpose, so they never run on
// the replica's thread. No state; any thread.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::auth {

// bcrypt would ignore what follows the 72nd byte, or a zero byte.
[[nodiscard]] bool is_usable_password(std::string_view password);
// With a new salt. `password` is usable, and `cost` is 4 to 31.
[[nodiscard]] std::string hash_password(const std::string& password, unsigned cost);
[[nodiscard]] bool is_password_hash(std::string_view text);
// Where `hash` is none, as for an unknown user, this takes as long as a hash of `cost` does.
[[nodiscard]] bool check_password(const std::string& password, const std::string& hash, unsigned cost);

}  // namespace whitewater::auth
