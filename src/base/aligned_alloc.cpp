// Linked into every program that uses jemalloc. Some builds of it, such as conda-forge's 5.3.0, lack aligned_alloc. The C
// library's version would then hand out memory that jemalloc's free crashes on. Every build has memalign.
#include <malloc.h>

#include <cstdlib>

// The symbol is weak so that it does not clash with the aligned_alloc of a statically linked jemalloc.
extern "C" [[gnu::weak]] void* aligned_alloc(std::size_t alignment, std::size_t size) noexcept {
  return ::memalign(alignment, size);
}
