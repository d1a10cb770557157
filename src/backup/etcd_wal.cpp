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

// The fields of etcd's InternalRaftRequest that change nothing of what is imported: its id and header, a request of the
// v2 store, reads, alarms, checkpoints of leases, logins, and the versions and names of members.
constexpr std::array harmless_fields{1, 2, 3, 10, 11, 100, 1012, 1013, 1102, 1106, 1107, 1108, 1202, 1300, 1301, 1302};

// A request of the v2 store stands alone in an entry. Field 2 is its method.
bool may_write(std::string_view request) {
  bool writes = false;
  bool is_v2 = false;
  const bool is_message = base::for_each_field(request, [&](const base::WireField& field) {
    is_v2 = is_v2 || (field.number == 2 && (field.bytes == "PUT" || field.bytes == "SYNC" || field.bytes == "QGET"));
    writes = writes || std::ranges::count(harmless_fields, field.number) == 0;
  });
  return !is_message || (writes && !is_v2);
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
  if (changes_members || may_write(request)) {
    summary.last_write_index = std::max(summary.last_write_index, summary.last_index);
  }
  if (!changes_members || summary.last_term != 1 || summary.founders.size() == wal_founders_max) return is_message;
  return is_message && base::for_each_field(request, [&](const base::WireField& field) {
           if (field.number == 4) summary.founders.emplace_back(field.bytes);
         });
}

// False: it is damaged. `checksum` runs through all files.
bool take_record(std::string_view record, std::uint32_t& checksum, WalSummary& summary) {
  WalType type{};
  std::uint64_t stated = 0;
  std::string_view data;
  const bool is_message = base::for_each_field(record, [&](const base::WireField& field) {
    if (field.number == 1) type = static_cast<WalType>(field.integer);
    if (field.number == 2) stated = field.integer;
    if (field.number == 3) data = field.bytes;
  });
  // The files before the first one may have been deleted.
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
    if (field == 0) break;  // the rest was allocated in advance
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

}  // namespace whitewater::backup
