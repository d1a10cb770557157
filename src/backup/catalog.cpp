#include "backup/catalog.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <span>
#include <tuple>

#include "backup/etcd_records.hpp"
#include "base/assert.hpp"

namespace whitewater::backup {
namespace {

namespace chrono = std::chrono;

// The suffixes of the file names, indexed by BackupFile::Kind.
constexpr std::array<std::string_view, 3> file_endings{".db", ".changes", ".open"};
constexpr std::string_view aside_prefix = "until-";

// Parses a text from left to right. After the first parse error, ok() remains false.
class TextScanner {
 public:
  explicit TextScanner(std::string_view text) : rest_(text) {}

  [[nodiscard]] bool ok() const { return is_ok_; }
  [[nodiscard]] std::string_view rest() const { return rest_; }
  // Consumes the next character and returns true if that character is in `any_of`.
  bool accept(std::string_view any_of) {
    const bool is_next = !rest_.empty() && any_of.find(rest_.front()) != std::string_view::npos;
    if (is_next) rest_.remove_prefix(1);
    return is_next;
  }
  void expect(std::string_view any_of) { is_ok_ = accept(any_of) && is_ok_; }
  // Parses a number of exactly `digits` digits. If `digits` is 0, it consumes all digits that follow.
  std::uint64_t number(std::size_t digits = 0, int radix = 10) {
    const std::string_view text = digits == 0 ? rest_ : rest_.substr(0, digits);
    std::uint64_t value = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), value, radix);
    const auto taken = static_cast<std::size_t>(end - text.data());
    is_ok_ = is_ok_ && error == std::errc() && (digits == 0 || taken == digits);
    rest_.remove_prefix(taken);
    return value;
  }

 private:
  std::string_view rest_;
  bool is_ok_ = true;
};

// Parses a date and time, and stops before the time zone. The separators within the date and the time are optional.
std::optional<Time> scan_time(TextScanner& in) {
  const auto part = [&](std::size_t digits, std::string_view separator) {
    const auto value = static_cast<unsigned>(in.number(digits));
    in.accept(separator);
    return value;
  };
  const chrono::year_month_day date{chrono::year(static_cast<int>(part(4, "-"))), chrono::month(part(2, "-")),
                                    chrono::day(part(2, "Tt "))};
  const unsigned hour = part(2, ":");
  const unsigned minute = part(2, ":");
  const auto has_digit = [&] { return !in.rest().empty() && in.rest().front() >= '0' && in.rest().front() <= '9'; };
  const unsigned second = has_digit() ? part(2, "") : 0;
  unsigned millisecond = 0;
  if (in.accept(".,")) {
    for (unsigned worth = 100; has_digit(); worth /= 10) millisecond += worth * part(1, "");
  }
  in.accept(" ");
  if (!in.ok() || !date.ok() || hour > 23 || minute > 59 || second > 60) return std::nullopt;
  return chrono::sys_days(date) + chrono::hours(hour) + chrono::minutes(minute) + chrono::seconds(second) +
         chrono::milliseconds(millisecond);
}

auto order_of(const BackupFile& file) {
  return std::tuple(file.at.cluster, file.at.index, file.at.position, file.time, file.kind);
}

// Returns the index of the oldest snapshot to keep. This is the last snapshot from before `keep_since`, or an earlier
// one if fewer than `count_min` would remain. The times of the snapshots need not be ascending.
std::size_t first_to_keep(const std::vector<BackupFile>& fulls, Time keep_since, std::size_t count_min) {
  std::size_t first = fulls.size() - std::min(fulls.size(), count_min);
  while (first > 0 && fulls[first].time > keep_since) --first;
  return first;
}

}  // namespace

std::string format_time(Time time) {
  const auto day = chrono::floor<chrono::days>(time);
  const chrono::year_month_day date(day);
  const chrono::hh_mm_ss clock(time - day);
  return fmt::format("{:04}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z", static_cast<int>(date.year()),
                     static_cast<unsigned>(date.month()), static_cast<unsigned>(date.day()), clock.hours().count(),
                     clock.minutes().count(), clock.seconds().count(), clock.subseconds().count());
}

std::optional<Time> parse_time(std::string_view text) {
  TextScanner in(text);
  const auto time = scan_time(in);
  if (!time) return std::nullopt;
  if (in.rest() == "Z" || in.rest() == "z" || in.rest() == "UTC") return time;
  const bool is_east = in.rest().starts_with('+');
  in.expect("+-");
  chrono::minutes offset = chrono::hours(in.number(2));
  in.accept(":");
  if (!in.rest().empty()) offset += chrono::minutes(in.number(2));
  if (!in.ok() || !in.rest().empty()) return std::nullopt;
  return is_east ? *time - offset : *time + offset;
}

std::string time_stamp(Time time) {
  std::string stamp = format_time(time);
  std::erase_if(stamp, [](char c) { return c == '-' || c == ':'; });
  return stamp;
}

std::string aside_name(const Cursor& end) {
  return fmt::format("{}{:016x}-i{}", aside_prefix, end.cluster.value, end.index.value);
}

// Returns whether `name` is that of a subfolder for an abandoned cluster history (see aside_name()). Only the prefix
// and the cluster id are checked, so that a copy with another suffix is recognized too.
bool is_aside_name(std::string_view name) {
  if (!name.starts_with(aside_prefix)) return false;
  TextScanner in(name.substr(aside_prefix.size()));
  in.number(16, 16);
  in.expect("-");
  return in.ok();
}

std::string BackupFile::name() const {
  return fmt::format("{}-{:016x}-r{}-i{}{}", time_stamp(time), at.cluster.value, at.revision(), at.index.value,
                     file_endings.at(static_cast<std::size_t>(kind)));
}

std::optional<BackupFile> BackupFile::of_name(std::string_view name) {
  TextScanner in(name);
  const auto time = scan_time(in);
  in.expect("Z");
  in.expect("-");
  const base::ClusterId cluster(in.number(16, 16));
  in.expect("-");
  in.expect("r");
  const auto revision = static_cast<kv::Revision>(in.number());
  in.expect("-");
  in.expect("i");
  const base::Index index(in.number());
  const auto* ending = std::ranges::find(file_endings, in.rest());
  if (!time || !in.ok() || ending == file_endings.end() || revision < 1 || revision > revision_max) return std::nullopt;
  const BackupFile file{static_cast<Kind>(ending - file_endings.begin()), *time,
                        Cursor::after(cluster, revision, index)};
  return file.name() == name ? std::optional(file) : std::nullopt;
}

Catalog::Catalog(const std::vector<std::string>& names) {
  for (const std::string& name : names) {
    if (const auto file = BackupFile::of_name(name)) files_.push_back(*file);
  }
  std::ranges::sort(files_, {}, order_of);
}

std::vector<base::ClusterId> Catalog::all_clusters() const {
  std::vector<base::ClusterId> clusters;
  for (const BackupFile& file : files_) {
    if (clusters.empty() || clusters.back() != file.at.cluster) clusters.push_back(file.at.cluster);
  }
  std::ranges::sort(clusters, {}, [&](base::ClusterId cluster) { return last(cluster).time; });
  return clusters;
}

std::vector<base::ClusterId> Catalog::clusters() const {
  std::vector<base::ClusterId> clusters = all_clusters();
  std::erase_if(clusters, [&](base::ClusterId cluster) { return fulls(cluster).empty(); });
  return clusters;
}

std::vector<BackupFile> Catalog::fulls(base::ClusterId cluster) const {
  std::vector<BackupFile> fulls;
  std::ranges::copy_if(files_, std::back_inserter(fulls), [&](const BackupFile& file) {
    return file.kind == BackupFile::Kind::full && file.at.cluster == cluster;
  });
  return fulls;
}

std::vector<BackupFile> Catalog::changes_after(const BackupFile& full) const {
  std::vector<BackupFile> changes;
  for (const BackupFile& file : files_) {
    if (file.kind == BackupFile::Kind::full || file.at.cluster != full.at.cluster) continue;
    // If this file of changes begins before the snapshot `full`, the earlier files are not needed. Equal revisions are
    // not enough, because `file.at` is only the last complete revision before the file. The file may begin partway
    // through the next revision, whose start is then in an earlier file.
    if (file.at.revision() < full.at.revision() && file.at.index <= full.at.index) changes.clear();
    changes.push_back(file);
  }
  return changes;
}

const BackupFile& Catalog::first(base::ClusterId cluster) const {
  const auto found = std::ranges::find(files_, cluster, [](const BackupFile& file) { return file.at.cluster; });
  WW_ASSERT(found != files_.end());
  return *found;
}

const BackupFile& Catalog::last(base::ClusterId cluster) const {
  const auto end =
      std::ranges::upper_bound(files_, cluster, {}, [](const BackupFile& file) { return file.at.cluster; });
  WW_ASSERT(end != files_.begin() && std::prev(end)->at.cluster == cluster);
  return *std::prev(end);
}

std::vector<BackupFile> Catalog::expired(const Retention& retention) const {
  const base::ClusterId current = retention.verified.at.cluster;
  const std::vector<BackupFile> current_fulls = fulls(current);
  const auto verified = std::ranges::find(current_fulls, retention.verified);
  if (verified == current_fulls.end()) return {};
  const Time keep_since = retention.now - retention.keep;
  const auto from_verified_on = static_cast<std::size_t>(current_fulls.end() - verified);
  std::vector<BackupFile> needed;
  for (const base::ClusterId cluster : clusters()) {
    const bool is_passed = cluster != current && last(cluster).at.revision() < last(current).at.revision() &&
                           current_fulls.size() >= retention.fulls_min;
    const std::vector<BackupFile> all = fulls(cluster);
    if (is_passed && last(cluster).time < keep_since) continue;
    // Keep at least two snapshots of each cluster except `current`. Their snapshots are not verified, so the newest one
    // may be damaged.
    const std::size_t count_min = std::max(retention.fulls_min, cluster == current ? from_verified_on : 2);
    const auto kept = std::span(all).subspan(first_to_keep(all, keep_since, count_min));
    std::ranges::copy(changes_after(kept.front()), std::back_inserter(needed));
    std::ranges::copy(kept, std::back_inserter(needed));
  }
  std::ranges::sort(needed, {}, order_of);
  std::vector<BackupFile> expired;
  std::ranges::set_difference(files_, needed, std::back_inserter(expired), {}, order_of, order_of);
  std::erase_if(expired, [&](const BackupFile& file) {
    if (file.at.cluster != current) return file.at.cluster == retention.followed || file.time >= keep_since;
    // Keep a file that is within the retention period. A time in the future does not qualify, because it came from a
    // clock that was ahead.
    return file.time >= keep_since && file.time <= retention.now;
  });
  return expired;
}

}  // namespace whitewater::backup
