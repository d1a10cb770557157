#include "etcd/auto_tls.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <iterator>

#include "base/sha256.hpp"
#include "net/keys.hpp"

namespace whitewater::etcd {
namespace {

std::uintmax_t size_of_file(const std::string& path) {
  std::error_code error;
  const std::uintmax_t size = std::filesystem::file_size(path, error);
  return error ? 0 : size;
}

bool file_holds(const std::string& path, const std::string& text) {
  std::ifstream file(path);
  return size_of_file(path) == text.size() && std::string(std::istreambuf_iterator<char>(file), {}) == text;
}

// Writes a file that only its owner may access. Errors are ignored here, because the server later reports the file that
// it cannot read.
void write_for_owner(const std::filesystem::path& path, const std::string& text) {
  std::error_code error;
  const mode_t mask = ::umask(077);
  std::filesystem::create_directories(path.parent_path(), error);
  std::ofstream(path) << text;
  ::umask(mask);
}

}  // namespace

void make_files(const Translation& translation) {
  if (!translation.self_signed_file.empty() && size_of_file(translation.self_signed_file) == 0) {
    const net::Credential own = net::make_certificate({.common_name = "whitewater",
                                                       .names = {"localhost", "127.0.0.1", "::1"},
                                                       .days = 365 * translation.self_signed_years});
    write_for_owner(translation.self_signed_file, own.certificate_pem() + own.key_pem());
  }
  const std::string& path = translation.secret_file;
  if (path.empty() || (!translation.replaces_secret && size_of_file(path) > 0)) return;
  std::string secrets;
  for (const std::string& seed : translation.secret_seeds) secrets += net::hexadecimal(base::sha256(seed)) + '\n';
  // Rewrite the file only if its content differs, so that a restart on a full volume does not leave it empty.
  if (!file_holds(path, secrets)) write_for_owner(path, secrets);
}

}  // namespace whitewater::etcd
