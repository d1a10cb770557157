// Which data directories with traces of an etcd are imported, opened or refused.
#include "log/etcd_data.hpp"

#include <unistd.h>

#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "catch.hpp"

namespace whitewater::log {
namespace {

namespace fs = std::filesystem;

constexpr const char* etcd_database = "member/snap/db";
constexpr const char* kept_database = "member.imported/snap/db";

// Each file is a minute newer than the one before it.
std::string verdict_on(const std::vector<std::string>& files) {
  const fs::path folder = fs::temp_directory_path() / ("whitewater-etcd-data-" + std::to_string(::getpid()));
  fs::file_time_type written = fs::file_time_type::clock::now();
  for (const std::string& file : files) {
    fs::create_directories((folder / file).parent_path());
    std::ofstream(folder / file) << "x";
    fs::last_write_time(folder / file, written += std::chrono::minutes(1));
  }
  std::string verdict = refusal_of_etcd_data(folder).empty() ? "opened" : "refused";
  if (awaits_import(folder)) verdict = "imported";
  fs::remove_all(folder);
  return verdict;
}

TEST_CASE("S88: etcd's folder beside a member's data is refused, unless an earlier version has left it there") {
  CHECK(verdict_on({etcd_database, "identity", "without_etcd"}) == "refused");
  CHECK(verdict_on({etcd_database, "imported", "identity", "without_etcd"}) == "refused");
  CHECK(verdict_on({etcd_database, "store.current"}) == "refused");
  CHECK(verdict_on({"identity", etcd_database}) == "refused");
  CHECK(verdict_on({etcd_database, "identity"}) == "opened");
  CHECK(verdict_on({"imported", "identity", etcd_database}) == "opened");
  CHECK(verdict_on({"member", kept_database, "imported", "identity", "without_etcd"}) == "opened");
}

TEST_CASE("S88: what is left of an import is neither imported again nor replaced by an empty cluster") {
  CHECK(verdict_on({etcd_database, "imported"}) == "refused");
  CHECK(verdict_on({"member", kept_database}) == "refused");
  CHECK(verdict_on({etcd_database}) == "imported");
  CHECK(verdict_on({etcd_database, "restoring", "store.current", "imported"}) == "imported");
}

}  // namespace
}  // namespace whitewater::log
