// One entry of the Raft log as one line of `whitewater log dump`; docs/cli.md lists the fields. Pure. No form holds a
// password hash or a token key, nor the bytes of a payload that does not decode, because those might be one.
#pragma once

#include <cstdint>
#include <string>

#include "core/types.hpp"

namespace whitewater::cli {

enum class EntryForm : std::uint8_t {
  simple,  // for people: quoted keys, and the sizes of values
  json,    // for programs: requests as in the JSON API, with their values
};

// With its line end.
[[nodiscard]] std::string entry_line(const core::Entry& entry, EntryForm form);

}  // namespace whitewater::cli
