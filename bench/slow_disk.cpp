// A library for LD_PRELOAD that makes a fast disk look like a slow one: each pread() that the page cache cannot answer
// takes a millisecond longer. RocksDB reads its tables that way. Writes, and reads that bypass the page cache, are unchanged.
#include <fcntl.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include <chrono>
#include <thread>

namespace {

ssize_t read_slowly(int fd, void* to, std::size_t size, off_t offset) {
  if ((::fcntl(fd, F_GETFL) & O_DIRECT) == 0) {
    const iovec whole{to, size};
    const ssize_t cached = ::preadv2(fd, &whole, 1, offset, RWF_NOWAIT);
    if (cached == 0 || cached == static_cast<ssize_t>(size)) return cached;
    std::this_thread::sleep_for(std::chrono::milliseconds(1));
  }
  return ::syscall(SYS_pread64, fd, to, size, offset);
}

}  // namespace

// The names of the symbols are set here, because the C library's headers define these functions inline.
extern "C" ssize_t slow_pread(int fd, void* to, std::size_t size, off_t offset) __asm__("pread");
extern "C" ssize_t slow_pread64(int fd, void* to, std::size_t size, off_t offset) __asm__("pread64");

ssize_t slow_pread(int fd, void* to, std::size_t size, off_t offset) { return read_slowly(fd, to, size, offset); }
ssize_t slow_pread64(int fd, void* to, std::size_t size, off_t offset) { return read_slowly(fd, to, size, offset); }
