#include "runtime/whole_file.hpp"

#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <fstream>

#include "base/error.hpp"
#include "base/small_file.hpp"

namespace whitewater::runtime {
namespace {

[[noreturn]] void fail(const std::string& what, const std::string& path, int error) {
  throw base::FatalError(base::ExitCode::disk, what + " " + path + ": " + std::strerror(error));
}

}  // namespace

void sync_directory(const std::string& path) {
  if (const int error = base::sync_directory(path)) fail("cannot sync the directory", path, error);
}

void write_whole(const std::string& directory, const std::string& name, const std::string& bytes) {
  if (const int error = base::replace_file(directory, name, bytes)) fail("cannot write", directory + "/" + name, error);
}

std::string read_whole(const std::string& path, std::size_t bytes_max) {
  std::ifstream in(path, std::ios::binary);
  std::string bytes(bytes_max, '\0');
  in.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  bytes.resize(static_cast<std::size_t>(in.gcount()));
  return bytes;
}

void remove_whole(const std::string& directory, const std::string& name) {
  const std::string path = directory + "/" + name;
  if (::unlink(path.c_str()) == 0) return sync_directory(directory);
  if (errno != ENOENT) fail("cannot remove", path, errno);
}

}  // namespace whitewater::runtime
