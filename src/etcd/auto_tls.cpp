#include "etcd/auto_tls.hpp"

#include <sys/stat.h>

#include <filesystem>
#include <fstream>

#include "net/keys.hpp"

namespace whitewater::etcd {
namespace {

// For its owner alone. If that fails, the server says which file it cannot read.
void write_if_missing(const std::filesystem::path& path, const std::string& text) {
  std::error_code error;
  if (std::filesystem::file_size(path, error) > 0 && !error) return;
  const mode_t mask = ::umask(077);
  std::filesystem::create_directories(path.parent_path(), error);
  std::ofstream(path) << text;
  ::umask(mask);
}

}  // namespace

void make_files(const Translation& translation) {
  using namespace whitewater::net;
  if (!translation.self_signed_file.empty()) {
    const Credential own = make_certificate({"whitewater", {"localhost", "127.0.0.1", "::1"}});
    write_if_missing(translation.self_signed_file, own.certificate_pem() + own.key_pem());
  }
  if (!translation.secret_file.empty())
    write_if_missing(translation.secret_file, hexadecimal(sha256(translation.secret_seed)));
}

}  // namespace whitewater::etcd
