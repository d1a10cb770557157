// The scrub's check of one table. A function without state for any thread but the store's: it waits for the disk. It
// needs no open store, changes nothing and tells the store nothing. Which tables there are, Store::tables() says.
#pragma once

#include <optional>
#include <string>

#include "kv/backend.hpp"

namespace whitewater::kv {

// Reads the whole file from the disk, past the page cache, with less than a MiB of memory beside its index. Returns a
// sentence if a checksum, the size or the id is wrong, or if the file is missing or cannot be read. That is damage only if
// the store still has_table() afterwards. An error that says nothing about the file, such as a lack of descriptors, is no
// finding.
[[nodiscard]] std::optional<std::string> check_table(const TableFile& table);

}  // namespace whitewater::kv
