// The program `etcd`, which accepts etcd's command line and then executes `whitewater serve`. It looks for `whitewater`
// in its own folder, and then in ../bin.
#include <unistd.h>

#include <climits>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <map>
#include <string>

#include "api/version.hpp"
#include "base/error.hpp"
#include "base/journal.hpp"
#include "base/small_file.hpp"
#include "etcd/auto_tls.hpp"
#include "etcd/data_directory.hpp"
#include "etcd/flags.hpp"
#include "etcd/translate.hpp"
#include "log/etcd_data.hpp"
#include "options/as_etcd.hpp"

namespace {

constexpr std::size_t config_file_bytes_max = 1UL << 20;

void complain(const std::string& text, whitewater::base::LogLevel level = whitewater::base::LogLevel::error) {
  whitewater::base::print_to_stderr(level, "etcd: " + text + "\n");
}

std::map<std::string, std::string> environment() {
  std::map<std::string, std::string> variables;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry;
    const auto equals = text.find('=');
    if ((text.starts_with("ETCD_") || text.starts_with("WHITEWATER_")) && equals != std::string::npos) {
      variables[text.substr(0, equals)] = text.substr(equals + 1);
    }
  }
  return variables;
}

std::string server_program() {
  char path[PATH_MAX];
  const ssize_t size = ::readlink("/proc/self/exe", path, sizeof path);
  const std::string own(path, size > 0 ? static_cast<std::size_t>(size) : 0);
  const std::string folder = own.substr(0, own.rfind('/'));
  const std::string beside = folder + "/whitewater";
  return ::access(beside.c_str(), X_OK) == 0 ? beside : folder + "/../bin/whitewater";
}

// Inspects the data directory. If Whitewater cannot use its contents, the program exits with code 3 before anything is
// written there.
whitewater::etcd::FoundData read_data(const std::string& data_dir, const std::string& wal_dir) {
  using namespace whitewater;
  try {
    return etcd::examine_data_directory(data_dir, wal_dir);
  } catch (const base::FatalError& error) {
    complain(error.what());
  }
  std::exit(static_cast<int>(base::ExitCode::data_directory));
}

}  // namespace

int main(int argc, char** argv) {
  using namespace whitewater;
  // Ignore SIGHUP. It requests a reload, which is unnecessary because the member has not read its files yet.
  std::signal(SIGHUP, SIG_IGN);
  const auto read_file = [](const std::string& path) {
    auto [text, problem] = base::read_small_file(path, config_file_bytes_max);
    return etcd::ConfigFile{std::move(text), std::move(problem)};
  };
  etcd::Translation translation = etcd::translate({argv + 1, argv + argc}, environment(), read_file, read_data);
  if (translation.is_help) {
    std::fputs(etcd::help_text().c_str(), stdout);
    return 0;
  }
  if (translation.is_version) {
    // Keep etcd's format in the first line, because test suites parse it.
    std::printf("etcd Version: %s\nThis is Whitewater, which speaks etcd's API\n", api::emulated_etcd_version.data());
    return 0;
  }
  if (!translation.refusal_without_data.empty() && !log::has_been_member(translation.data_dir)) {
    translation.refuse(translation.refusal_without_data);
  }
  for (const std::string& warning : translation.warnings) complain(warning, base::LogLevel::warn);
  if (!translation.refusal.empty()) {
    complain(translation.refusal);
    complain("see `etcd --help`");
    return 2;
  }
  etcd::make_files(translation);
  std::string program = server_program();
  std::vector<char*> arguments{program.data()};
  for (std::string& argument : translation.arguments) arguments.push_back(argument.data());
  arguments.push_back(nullptr);
  ::setenv(options::as_etcd_variable, "1", 1);
  ::execv(program.c_str(), arguments.data());
  const std::string cause = std::strerror(errno);
  complain(program + " cannot be started: " + cause);
  return 1;
}
