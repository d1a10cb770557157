#include "backup/etcd_wal.hpp"

#include <algorithm>
#include <array>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/protobuf.hpp"

namespace whitewater::backup {
namespace {

enum class WalType : std::uint8_t { ids = 1, entry = 2, checksum = 4, snapshot = 5 };

constexpr std::size_t wal_length_bytes = 8;
constexpr std::size_t wal_founders_max = 64;
constexpr std::uint64_t wal_record_bytes_max = 256UL << 20;

// The fields of etcd's InternalRaftRequest that do not affect the imported data. They are the request's id and header,
// requests to the v2 store, reads, alarms, lease checkpoints, logins, and the versions and names of members.
constexpr std::array harmless_fields{1, 2, 3, 10, 11, 100, 1012, 1013, 1102, 1106, 1107, 1108, 1202, 1300, 1301, 1302};

constexpr std::array<std::string_view, 5> v2_methods{"PUT", "POST", "DELETE", "SYNC", "QGET"};
// The v2 store keeps the clients' keys under /1. etcd's own list of members is under /0.
constexpr std::string_view v2_keys_prefix = "/1/";
constexpr std::string_view v2_key_in_json = R"("Path":"/1/)";
constexpr std::size_t v2_read_bytes = 1UL << 20;

// Records in `summary` whether a request writes data. A v2 request is stored directly in an entry, without an
// InternalRaftRequest around it. Its field 2 is the method, and field 3 is the path.
void take_request(std::string_view request, WalSummary& summary) {
  bool writes = false;
  std::string_view method;
  std::string_view path;
  const bool is_message = base::for_each_field(request, [&](const base::WireField& field) {
    if (field.number == 2) method = field.bytes;
    if (field.number == 3) path = field.bytes;
    writes = writes || std::ranges::count(harmless_fields, field.number) == 0;
  });
  if (!is_message || (writes && std::ranges::count(v2_methods, method) == 0)) {
    summary.last_write_index = std::max(summary.last_write_index, summary.last_index);
  }
  if ((method == "PUT" || method == "POST") && path.starts_with(v2_keys_prefix)) summary.writes_v2_keys = true;
}

bool take_entry(std::string_view data, WalSummary& summary) {
  bool changes_members = false;
  std::string_view request;
  const bool is_message = base::for_each_field(data, [&](const base::WireField& field) {
    if (field.number == 1) changes_members = field.integer != 0;
    if (field.number == 2) summary.last_term = field.integer;
    if (field.number == 3) summary.last_index = field.integer;
    if (field.number == 4) request = field.bytes;
  });
  if (changes_members) {
    summary.last_write_index = std::max(summary.last_write_index, summary.last_index);
  } else {
    take_request(request, summary);
  }
  if (!changes_members || summary.last_term != 1 || summary.founders.size() == wal_founders_max) return is_message;
  return is_message && base::for_each_field(request, [&](const base::WireField& field) {
           if (field.number == 4) summary.founders.emplace_back(field.bytes);
         });
}

// Adds one WAL record to `summary`, and returns false if the record is damaged. `checksum` is the running CRC, which
// continues across all files.
bool take_record(std::string_view record, std::uint32_t& checksum, WalSummary& summary) {
  WalType type{};
  std::uint64_t stated = 0;
  std::string_view data;
  const bool is_message = base::for_each_field(record, [&](const base::WireField& field) {
    if (field.number == 1) type = static_cast<WalType>(field.integer);
    if (field.number == 2) stated = field.integer;
    if (field.number == 3) data = field.bytes;
  });
  // The CRC runs across all WAL files, but etcd deletes old ones, so it cannot be recomputed from the beginning. Start
  // from the value that the oldest remaining file states.
  if (type == WalType::checksum && checksum == 0) checksum = static_cast<std::uint32_t>(stated);
  checksum = base::crc32c(data, checksum);
  if (!is_message || checksum != stated) return false;
  if (type == WalType::entry) return take_entry(data, summary);
  if (type != WalType::ids && type != WalType::snapshot) return true;
  return base::for_each_field(data, [&](const base::WireField& field) {
    if (field.number == 1) (type == WalType::ids ? summary.member : summary.snapshot_index) = field.integer;
  });
}

void read_wal_file(const Input& file, std::uint32_t& checksum, WalSummary& summary) {
  std::string bytes;
  std::uint64_t offset = 0;
  while (file.size_bytes() - offset >= wal_length_bytes) {
    file.read(offset, wal_length_bytes, bytes);
    const std::uint64_t field = base::ByteReader(bytes).u64();
    if (field == 0) break;  // The rest of the file is preallocated space.
    const std::uint64_t size_bytes = field & ((1ULL << 56U) - 1);
    const std::uint64_t frame_bytes = wal_length_bytes + size_bytes + (field >> 56U & 7U);
    const bool fits = size_bytes <= wal_record_bytes_max && frame_bytes <= file.size_bytes() - offset;
    if (fits) file.read(offset + wal_length_bytes, size_bytes, bytes);
    if (!fits || !take_record(bytes, checksum, summary)) {
      file.refuse("is torn or damaged at byte " + std::to_string(offset));
    }
    offset += frame_bytes;
  }
  if (offset == 0) file.refuse("is empty");
}

}  // namespace

WalSummary read_wal(const InputFolder& folder) {
  std::vector<std::string> names = folder.list();
  std::erase_if(names, [](const std::string& name) { return !name.ends_with(".wal"); });
  if (names.empty()) throw base::FatalError(base::ExitCode::corrupt, folder.name() + " holds no WAL");
  std::ranges::sort(names);
  WalSummary summary;
  std::uint32_t checksum = 0;
  for (const std::string& name : names) {
    const auto file = folder.open(name);
    if (!file) throw base::FatalError(base::ExitCode::corrupt, folder.name() + " has lost " + name);
    read_wal_file(*file, checksum, summary);
  }
  return summary;
}

bool holds_v2_keys(const InputFolder& folder) {
  std::vector<std::string> names = folder.list();
  std::erase_if(names, [](const std::string& name) { return !name.ends_with(".snap"); });
  const auto file = names.empty() ? nullptr : folder.open(std::ranges::max(names));
  if (!file) return false;
  std::string bytes;
  for (std::uint64_t offset = 0; offset < file->size_bytes(); offset += v2_read_bytes) {
    const std::uint64_t overlapping_bytes = v2_read_bytes + v2_key_in_json.size();
    file->read(offset, std::min(overlapping_bytes, file->size_bytes() - offset), bytes);
    if (bytes.find(v2_key_in_json) != std::string::npos) return true;
  }
  return false;
}

}  // namespace whitewater::backup
