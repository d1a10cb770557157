// Repair of a store whose files do not fit together: tries the remedies of store_files.hpp in a folder beside it, and
// puts the first that gives a whole store in its place. Functions without state, called on the store's thread while the
// store is closed. Does not remove the damaged folder: the backend does after its first write.
//
// A folder whose files do not fit together is repaired before it is opened, where the tables prove the result to be a
// whole prefix of history; else it is refused and left as it is.
#pragma once

#include <string>

namespace whitewater::kv {

// Beside the store's folder, so that a crash at any moment leaves the damaged store or the repaired one whole.
[[nodiscard]] std::string damaged_folder(const std::string& directory);

// Undoes a repair that no write has followed, and one that a crash has cut off.
void take_back_repair(const std::string& directory);

// Says what was damaged and what was done. The damaged folder stays until the store is written to: by then the server
// has found that the log fits.
[[nodiscard]] std::string repair(const std::string& directory, std::string cause);

}  // namespace whitewater::kv
