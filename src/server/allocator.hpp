// Configures the memory allocator (jemalloc) of a member.
#pragma once

#include "base/time.hpp"

namespace whitewater::server {

// Sets how long jemalloc keeps freed memory before returning it to the system. This does nothing in a sanitizer build,
// which uses the sanitizer's allocator.
void keep_free_memory_for(base::Duration time);

}  // namespace whitewater::server
