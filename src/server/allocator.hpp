// How the members' allocator works.
#pragma once

#include "base/time.hpp"

namespace whitewater::server {

// Does nothing in a build with a sanitizer, which has an allocator of its own.
void keep_free_memory_for(base::Duration time);

}  // namespace whitewater::server
