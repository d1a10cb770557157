// Small files of the local system, read or replaced as a whole. Each call blocks until the disk has answered; a running
// member reads the files of other mounts by outside_file.hpp. Any thread.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/file_text.hpp"

namespace whitewater::base {

// The text of a regular file of at most `bytes_max`; otherwise `problem` says why not.
[[nodiscard]] FileText read_small_file(const std::string& path, std::size_t bytes_max);

// Makes the names in a folder durable. 0 or an errno.
[[nodiscard]] int sync_directory(const std::string& path);

enum class Sync : std::uint8_t { no, yes };
// Writes NAME.new, for its owner alone, and renames it. With Sync::yes the file is synced before the rename and the
// folder after it, so that a crash at any moment leaves the whole old content or the whole new one. 0 or an errno.
[[nodiscard]] int replace_file(const std::string& directory, const std::string& name, std::string_view bytes,
                               Sync sync = Sync::yes);

}  // namespace whitewater::base
