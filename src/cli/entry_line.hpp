// Formats a Raft log entry as one line of `whitewater log dump`, without I/O. docs/cli.md lists the fields. The output
// never contains a password hash or a token key. It also omits the bytes of a payload that cannot be decoded, because
// they might contain such a secret.
#pragma once

#include <cstdint>
#include <string>

#include "core/types.hpp"

namespace whitewater::cli {

enum class EntryForm : std::uint8_t {
  simple,  // The format for people. It shows quoted keys, and only the sizes of values.
  json,    // The format for programs. It shows requests as the JSON API does, including their values.
};

// Returns `entry` as one line of text, including the trailing newline.
[[nodiscard]] std::string entry_line(const core::Entry& entry, EntryForm form);

}  // namespace whitewater::cli
