// A stand-in is a placeholder Store for a member whose real store fails to open. It is used until the repair has built
// a new store. It has no keys, leases or users, so it must not be used to serve requests or to check permissions. No
// entries are applied to it. It holds nothing durably, so the Raft log is not truncated. It does no I/O and is used on
// the store's thread.
#pragma once

#include <memory>
#include <string_view>

#include "kv/store.hpp"

namespace whitewater::kv {

// Returns an empty placeholder store. Its applied_index() and persisted_index() equal `applied`, and its
// durable_applied_index() is zero. Its open_remains() returns null, and its failure() is empty until note_damage() is
// called.
[[nodiscard]] std::unique_ptr<Store> make_stand_in(Index applied, std::string_view configuration);

}  // namespace whitewater::kv
