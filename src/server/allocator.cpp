#include "server/allocator.hpp"

#ifdef WHITEWATER_JEMALLOC
#include <jemalloc/jemalloc.h>
#include <sys/types.h>

// jemalloc reads these settings before main() starts. One arena is enough, because the event loop's thread makes nearly
// all allocations. A background thread of jemalloc returns free memory to the system, so that a past peak does not keep
// counting against the member's memory limit.
const char* malloc_conf = "narenas:1,dirty_decay_ms:1000,muzzy_decay_ms:0,background_thread:true";

void whitewater::server::keep_free_memory_for(base::Duration time) {
  ssize_t decay_ms = time / base::milliseconds(1);
  (void)::mallctl("arena.0.dirty_decay_ms", nullptr, nullptr, &decay_ms, sizeof(decay_ms));
}
#else
void whitewater::server::keep_free_memory_for(base::Duration) {}
#endif
