// Hashes and checks passwords with bcrypt, as etcd does. Both operations deliberately take tens of milliseconds, so
// they never run on the replica's thread. The functions have no state and may be called from any thread.
#pragma once

#include <string>
#include <string_view>

namespace whitewater::auth {

// Returns false if `password` is longer than 72 bytes or contains a zero byte, because bcrypt would silently ignore the
// rest.
[[nodiscard]] bool is_usable_password(std::string_view password);
// Returns the bcrypt hash of `password` with a new random salt. `password` must satisfy is_usable_password(), and
// `cost` must be between 4 and 31.
[[nodiscard]] std::string hash_password(const std::string& password, unsigned cost);
[[nodiscard]] bool is_password_hash(std::string_view text);
// Returns true if `password` matches `hash`. If `hash` is not a bcrypt hash, as for an unknown user, it still computes
// a hash at `cost`. So the response time does not reveal whether the user exists.
[[nodiscard]] bool check_password(const std::string& password, const std::string& hash, unsigned cost);

}  // namespace whitewater::auth
