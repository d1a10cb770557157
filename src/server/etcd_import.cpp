#include "server/etcd_import.hpp"

#include <filesystem>

#include "backup/etcd_directory.hpp"
#include "log/etcd_data.hpp"
#include "net/reactor.hpp"
#include "runtime/restored_data.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::server {
namespace {

constexpr std::size_t fingerprint_bytes_max = 1024;
constexpr base::Duration import_line_interval = base::seconds(5);

void import_etcd(const std::string& data_dir, base::LogSink& sink) {
  const backup::EtcdDirectory etcd(data_dir);
  sink.info("server", "importing the data of etcd; its files stay as they are", {{"folder", data_dir + "/member"}});
  base::Instant told_at = net::now();
  const backup::Restore restore(etcd.database(), {}, [&](const char* step, std::uint64_t done, std::uint64_t total) {
    if (net::now() - told_at < import_line_interval) return;
    told_at = net::now();
    sink.info("server", std::string("importing: ") + step, {{"done_mib", done >> 20}, {"of_about_mib", total >> 20}});
  });
  runtime::RestoreTarget target(data_dir);
  target.write(restore);
  runtime::write_whole(data_dir, log::imported_name, backup::fingerprint_of_etcd_data(data_dir));
  target.finish();
  const backup::RestoreSummary& summary = restore.summary();
  for (const std::string& warning : summary.warnings) sink.warn("server", warning);
  sink.info("server", "imported the data of etcd",
            {{"revision", static_cast<std::uint64_t>(summary.revision)},
             {"keys", summary.keys},
             {"leases", summary.leases},
             {"users", summary.users}});
}

void check_unchanged(const std::string& data_dir) {
  const std::string imported = runtime::read_whole(data_dir + "/" + log::imported_name, fingerprint_bytes_max);
  if (imported == backup::fingerprint_of_etcd_data(data_dir)) return;
  throw base::FatalError(base::ExitCode::data_directory,
                         "the files of etcd in " + data_dir +
                             "/member have changed since they were imported, so each side may hold writes that the "
                             "other lacks. Nothing was changed. To go on with Whitewater's data, move `member` away. "
                             "To import etcd's anew, move everything else away");
}

}  // namespace

void maybe_import_etcd(const options::Options& options, base::LogSink& sink) {
  const std::string& data_dir = options.data_dir;
  const bool is_half_restored = runtime::is_half_restored(data_dir);
  if (log::holds_etcd_data(data_dir)) {
    if (log::was_imported(data_dir) && !is_half_restored) return check_unchanged(data_dir);
    std::error_code error;
    if (options.import_etcd && !std::filesystem::exists(data_dir + "/identity", error))
      return import_etcd(data_dir, sink);
  }
  if (!is_half_restored) return;
  throw base::FatalError(
      base::ExitCode::data_directory,
      "a restore into " + data_dir + " is running or was interrupted. Run it again, or empty the directory");
}

}  // namespace whitewater::server
