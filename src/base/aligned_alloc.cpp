// This file defines aligned_alloc for every program that uses jemalloc. Some builds of jemalloc, such as conda-forge's
// 5.3.0, lack that function. The C library's version would then return memory on which jemalloc's free crashes. The
// definition here calls memalign, which every jemalloc build has.
#include <malloc.h>

#include <cstdlib>

// The symbol is weak so that it does not clash with the aligned_alloc of a statically linked jemalloc.
extern "C" [[gnu::weak]] void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  return ::memalign(alignment, size);
}
