// These functions repair a store whose files are inconsistent. They try the remedies from store_files.hpp in a sibling
// directory, and replace the store with the first result that is intact. They have no state, and are called on the
// store's thread while the store is closed. They do not remove the damaged directory; the backend does that after its
// first write.
//
// The repair happens before the store is opened, and only if the SST files prove that the result is a complete prefix
// of the history. Otherwise the store is refused and left unchanged.
#pragma once

#include <string>

namespace whitewater::kv {

// Returns the path to which a repair moves the damaged store. It is a sibling of `directory`, so the move is an atomic
// rename that a crash cannot leave half done.
[[nodiscard]] std::string damaged_folder(const std::string& directory);

// Undoes an unfinished repair by moving the original store from damaged_folder() back to `directory`, so that the next
// repair starts from the original files. A repair is unfinished until the first write to the repaired store.
void take_back_repair(const std::string& directory);

// Repairs the store, and returns a message that describes the damage and the repair. The original files are kept until
// the first write to the repaired store. The repair can therefore be undone if startup finds that the Raft log does not
// match the result.
[[nodiscard]] std::string repair(const std::string& directory, std::string cause);

}  // namespace whitewater::kv
