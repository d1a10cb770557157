#include "server/allocator.hpp"

#ifdef WHITEWATER_JEMALLOC
#include <jemalloc/jemalloc.h>
#include <sys/types.h>

// jemalloc reads this before main(). One arena: nearly everything is allocated by the event loop's thread. Free memory goes
// back to the system by a thread of jemalloc's, so that a member is not charged for a peak that is over.
const char* malloc_conf = "narenas:1,dirty_decay_ms:1000,muzzy_decay_ms:0,background_thread:true";

void whitewater::server::keep_free_memory_for(base::Duration time) {
  ssize_t decay_ms = time / base::milliseconds(1);
  (void)::mallctl("arena.0.dirty_decay_ms", nullptr, nullptr, &decay_ms, sizeof(decay_ms));
}
#else
void whitewater::server::keep_free_memory_for(base::Duration) {}
#endif
