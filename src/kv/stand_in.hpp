// A stand-in: the Store of a member whose own store does not open, until the repair has made a new one. It has no keys,
// leases or users, so nothing may be answered from it and nobody may be judged by it. Nothing is applied to it. It holds
// nothing durably, so the log is not released. Pure; used on the store's thread.
#pragma once

#include <memory>
#include <string_view>

#include "kv/store.hpp"

namespace whitewater::kv {

// applied_index() and persisted_index() are `applied`, and durable_applied_index() is zero. It has no remains, and no
// failure() until note_damage().
[[nodiscard]] std::unique_ptr<Store> make_stand_in(Index applied, std::string_view configuration);

}  // namespace whitewater::kv
