// These functions read or replace a small local file in one piece. Each call blocks on the disk, so a running member
// uses outside_file.hpp for files on other mounts. They may be called from any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/file_text.hpp"

namespace whitewater::base {

// Returns the content of a regular file of at most `bytes_max` bytes. On failure, the result's `problem` gives the
// reason.
[[nodiscard]] FileText read_small_file(const std::string& path, std::size_t bytes_max);

// Syncs a directory, which makes its entries durable. Returns 0 or an errno.
[[nodiscard]] int sync_directory(const std::string& path);

enum class Sync : std::uint8_t { no, yes };
// Replaces a file atomically, by writing `name`.new with mode 0600 and renaming it. With Sync::yes, the file is synced
// before the rename and the directory after it, so a crash leaves either the complete old content or the complete new
// content. Returns 0 or an errno.
[[nodiscard]] int replace_file(const std::string& directory, const std::string& name, std::string_view bytes,
                               Sync sync = Sync::yes);

}  // namespace whitewater::base
