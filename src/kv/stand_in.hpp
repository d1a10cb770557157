// A stand-in is a placeholder Store for a member whose real store fails to open. It is used until the repair has built
// a new store. It has no keys, leases or users, so it must not be used to serve requests or to check permissions. No
// entries are applied to it. It holds nothing durably, so the Raft log is not truncated. It does no I/O and is used on
// the store's thread.
#pragma once

#include <memory>
#include <string_view>

#include "kv/store.hpp"

namespace whitewater::kv {

// Returns an empty placeholder store, with which a member can run until its damaged store has been repaired. The
// placeholder reports `applied` as its applied and persisted index. Its durable index is zero, so the Raft log is not
// truncated. It has no data to salvage, and reports no failure until note_damage() is called.
[[nodiscard]] std::unique_ptr<Store> make_stand_in(Index applied, std::string_view configuration);

}  // namespace whitewater::kv
