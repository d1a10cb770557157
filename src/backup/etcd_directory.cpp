#include "backup/etcd_directory.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <iterator>

#include "backup/etcd_wal.hpp"
#include "backup/files.hpp"

namespace whitewater::backup {
namespace {

constexpr const char* database_name = "/member/snap/db";
constexpr const char* way_by_snapshot =
    "Start etcd again, take `etcdctl snapshot save`, and give each member a new directory from that file with "
    "`etcdutl snapshot restore`";
constexpr const char* way_to_wal =
    "If that etcd has a --wal-dir, give the program `etcd` the same flag, or make member/wal a link to that folder. "
    "Otherwise: ";

[[noreturn]] void refuse_import(const std::string& why) { throw base::FatalError(base::ExitCode::data_directory, why); }

// Converts etcd's JSON description of a member to NAME=URL.
std::string founder_of(const std::string& member) {
  boost::system::error_code error;
  const boost::json::value parsed = boost::json::parse(member, error);
  const boost::json::value* name = parsed.find_pointer("/name", error);
  const boost::json::value* url = parsed.find_pointer("/peerURLs/0", error);
  if (name == nullptr || !name->is_string() || url == nullptr || !url->is_string()) {
    refuse_import("its list of members does not decode");
  }
  return std::string(name->get_string()) + "=" + std::string(url->get_string());
}

// Returns whether etcd has not run since a restore created this WAL. A restore writes one entry for each member,
// followed by a snapshot record. Any election would have added an entry.
bool has_never_run(const WalSummary& wal) {
  return wal.last_term == 1 && wal.last_index == wal.founders.size() && wal.snapshot_index == wal.last_index;
}

std::vector<std::string> founders_by(const WalSummary& wal) {
  std::vector<std::string> founders;
  if (has_never_run(wal)) std::ranges::transform(wal.founders, std::back_inserter(founders), founder_of);
  return founders;
}

// Refuses the import if the WAL ends before the database's applied index. etcd writes each entry to its WAL before
// applying it, so such a WAL is outdated and cannot show whether the database has the last writes.
void check_wal_is_current(const SnapshotFile& database, const WalSummary& wal) {
  const std::uint64_t wal_end = std::max(wal.last_index, wal.snapshot_index);
  if (database.applied_index().value <= wal_end) return;
  refuse_import(
      fmt::format("its database goes to entry {}, and its WAL only to {}, so that WAL is old or another etcd's",
                  database.applied_index().value, wal_end));
}

void check_stopped_alone(const SnapshotFile& database, const WalSummary& wal) {
  const std::vector<std::uint64_t> members = database.members();
  if (members.size() > 1) {
    refuse_import(fmt::format("it is one of {} members, and the others may hold later writes", members.size()));
  }
  // Treat entry 1 as applied, because etcd 3.4 does not record that it has applied the entry that bootstraps the
  // cluster.
  if (wal.last_write_index > std::max<std::uint64_t>(database.applied_index().value, 1)) {
    refuse_import(fmt::format(
        "its WAL goes to entry {}, and its database only to {}, so it was not stopped cleanly (SIGTERM), or it is an etcd 3.4 whose last write changed no key",
        wal.last_write_index, database.applied_index().value));
  }
  if (members != std::vector{wal.member}) refuse_import("it was removed from its cluster, or has never joined it");
}

}  // namespace

EtcdDirectory::EtcdDirectory(const std::string& data_dir) {
  std::string way = "If that cannot be mended, restore a backup into a new directory";
  try {
    auto file = InputFile::open(data_dir + database_name);
    if (!file->try_lock()) {
      way = "Stop it first, with SIGTERM";
      refuse_import("that etcd is running");
    }
    database_ = std::make_unique<SnapshotFile>(std::move(file), Digest::optional, [](auto...) {});
    way = std::string(way_to_wal) + way_by_snapshot;
    const WalSummary wal = read_wal(Directory(data_dir + "/member/wal"));
    check_wal_is_current(*database_, wal);
    way = way_by_snapshot;
    if (!has_never_run(wal)) check_stopped_alone(*database_, wal);
    founders_ = founders_by(wal);
    has_v2_keys_ = wal.writes_v2_keys || holds_v2_keys(Directory(data_dir + "/member/snap"));
  } catch (const base::FatalError& error) {
    refuse_import(
        fmt::format("{}/member holds the data of an etcd that cannot be imported: {}. Nothing was changed. {}",
                    data_dir, error.what(), way));
  }
}

std::vector<std::string> founders_in(const std::string& folder) {
  return founders_by(read_wal(Directory(folder + "/wal")));
}

std::unique_ptr<Input> lock_etcd_database(const std::string& data_dir) {
  try {
    auto file = InputFile::open(data_dir + database_name);
    return file->try_lock() ? std::move(file) : nullptr;
  } catch (const base::FatalError&) {
    return nullptr;
  }
}

std::string fingerprint_of_etcd_data(const std::string& data_dir) {
  try {
    const auto file = InputFile::open(data_dir + database_name);
    const BoltMeta meta = BoltReader(*file).meta();
    const WalSummary wal = read_wal(Directory(data_dir + "/member/wal"));
    return fmt::format("transaction {} root {} pages {} member {:x} entry {} term {}\n", meta.transaction, meta.root,
                       meta.pages, wal.member, wal.last_index, wal.last_term);
  } catch (const base::FatalError& error) {
    return error.what();
  }
}

}  // namespace whitewater::backup
