#include "server/etcd_import.hpp"

#include "backup/etcd_directory.hpp"
#include "backup/files.hpp"
#include "log/etcd_data.hpp"
#include "net/reactor.hpp"
#include "runtime/restored_data.hpp"
#include "runtime/whole_file.hpp"
#include "server/etcd_guard.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t fingerprint_bytes_max = 1024;
constexpr base::Duration import_line_interval = base::seconds(5);

void put_away_and_tell(const std::string& data_dir, base::LogSink& sink) {
  put_etcd_folder_away(data_dir);
  sink.info(
      "server",
      "etcd's files get no further write, so etcd is kept out of this directory, and member/snap/db is gone: make "
      "backups with `etcdctl snapshot save`. The file `member` says how to take the import back",
      {{"files_of_etcd", data_dir + "/" + log::imported_folder_name}});
}

// Imports etcd's data in three crash-safe steps:
// 1. Write the store and the fingerprint of etcd's files while the marker file `restoring` exists. After a crash here,
//    the import starts over.
// 2. Remove `restoring`. After a crash from here on, finish_import() completes the import.
// 3. Rename etcd's folder `member`, so that etcd cannot start on it. This member accepts writes only after this step,
//    so an etcd that is started earlier does not serve stale data.
void import_etcd(const std::string& data_dir, base::LogSink& sink) {
  const backup::EtcdDirectory etcd(data_dir);
  if (const std::string obstacle = obstacle_to_putting_away(data_dir); !obstacle.empty()) {
    throw base::FatalError(base::ExitCode::data_directory, "the data of etcd is not imported: " + obstacle);
  }
  sink.info("server", "importing the data of etcd; its files are kept", {{"folder", data_dir + "/member"}});
  base::Instant told_at = net::now();
  const backup::Restore restore(etcd.database(), {}, [&](const char* step, std::uint64_t done, std::uint64_t total) {
    if (net::now() - told_at < import_line_interval) return;
    told_at = net::now();
    sink.info("server", std::string("importing: ") + step, {{"done_mib", done >> 20}, {"of_about_mib", total >> 20}});
  });
  // Log the warnings before the import is committed, so that a crash cannot leave a completed import whose warnings
  // were never logged.
  const backup::RestoreSummary& summary = restore.summary();
  for (const std::string& warning : summary.warnings) sink.warn("server", warning);
  if (etcd.has_v2_keys()) {
    sink.warn(
        "server",
        "clients have written keys through etcd's v2 API. Those keys are NOT imported, and that API is not served. "
        "If they are needed, take the import back (docs/moving.md), and copy them to the v3 API first");
  }
  runtime::RestoreTarget target(data_dir);
  for (const char* stale : {log::imported_name, log::without_etcd_name}) runtime::remove_whole(data_dir, stale);
  target.write(restore);
  try {
    runtime::write_whole(data_dir, log::imported_name, backup::fingerprint_of_etcd_data(data_dir));
    target.finish();
  } catch (const base::FatalError&) {
    // The import has failed, and the destructor of `target` deletes the unfinished store. Remove the file `imported`
    // too, because without a store it would look as if a completed import had lost its data.
    runtime::remove_whole(data_dir, log::imported_name);
    throw;
  }
  sink.info("server", "imported the data of etcd; the cluster and its members get new ids",
            {{"revision", static_cast<std::uint64_t>(summary.revision)},
             {"keys", summary.keys},
             {"leases", summary.leases},
             {"users", summary.users}});
  put_away_and_tell(data_dir, sink);
}

// Completes an import from etcd by renaming etcd's data folder `member`, so that etcd cannot start on stale data. The
// folder is still in place if the import crashed just before the rename. Imports by earlier Whitewater versions also
// left it in place.
void finish_import(const std::string& data_dir, base::LogSink& sink) {
  const base::UniqueFd lock = backup::lock_folder(data_dir);
  if (!lock.is_open()) return;  // If the directory cannot be locked, the later attempt to open it reports the error.
  const auto database = backup::lock_etcd_database(data_dir);
  const std::string imported = runtime::read_whole(data_dir + "/" + log::imported_name, fingerprint_bytes_max);
  if (!database || imported != backup::fingerprint_of_etcd_data(data_dir)) {
    throw base::FatalError(
        base::ExitCode::data_directory,
        "the files of etcd in " + data_dir +
            "/member have changed since they were imported, so each side may hold writes that the "
            "other lacks. Nothing was changed. Stop that etcd if it runs. To go on with Whitewater's "
            "data, move `member` away. To import etcd's anew, move everything else away");
  }
  try {
    put_away_and_tell(data_dir, sink);
  } catch (const base::FatalError& error) {
    if (!log::has_been_member(data_dir)) throw;
    // Renaming etcd's stale data folder has failed. Only warn, because this member has already been running with that
    // folder in place: an earlier Whitewater version imported the data without renaming it.
    sink.warn("server", data_dir + "/member is stale, and an etcd that is started here would serve it: " +
                            error.what() + ". Move that folder away, and restart this member");
  }
}

}  // namespace

void maybe_import_etcd(const options::Options& options, base::LogSink& sink) {
  const std::string& data_dir = options.data_dir;
  const bool awaits_import = log::awaits_import(data_dir);
  if (awaits_import && options.import_etcd) return import_etcd(data_dir, sink);
  if (runtime::is_half_restored(data_dir)) {
    throw base::FatalError(
        base::ExitCode::data_directory,
        awaits_import
            ? "the import of " + data_dir +
                  "/member is running or was interrupted. etcd's files are whole. To begin it anew, start the "
                  "program `etcd` or give --import-etcd"
            : "a restore into " + data_dir + " is running or was interrupted. Run it again");
  }
  const bool is_unfinished = log::was_imported(data_dir) && log::holds_etcd_data(data_dir);
  if (is_unfinished && log::refusal_of_etcd_data(data_dir).empty()) finish_import(data_dir, sink);
}

}  // namespace whitewater::server
