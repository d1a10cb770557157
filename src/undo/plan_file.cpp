#include "undo/plan_file.hpp"

#include "base/codec.hpp"
#include "base/crc32c.hpp"

namespace whitewater::undo {
namespace {

constexpr std::string_view plan_magic = "whitewater undo\n";
constexpr char plan_format = 1;
constexpr std::size_t values_begin = plan_magic.size() + 1;
constexpr std::size_t index_head_bytes = 8 + 8 + 8;
constexpr std::size_t step_head_bytes = 4 + 8 + 2 * (8 + 8 + 4 + sizeof(Digest));
constexpr std::size_t trailer_bytes = 8 + 4;
constexpr std::size_t piece_bytes = 1UL << 20;

void put_side(base::ByteWriter& writer, const Side& side) {
  writer.u64(static_cast<std::uint64_t>(side.id.main));
  writer.u64(side.saved_at);
  writer.u32(side.value_bytes);
  writer.bytes({side.digest.data(), side.digest.size()});
}

// Reads the index (the list of planned writes) of a file that `whitewater undo` has saved. It reads sequentially, and
// computes the index's checksum along the way.
class IndexReader {
 public:
  IndexReader(const backup::Input& file, std::uint64_t begin) : file_(file), begin_(begin), at_(begin) {}

  [[nodiscard]] std::uint64_t left_bytes() const { return file_.size_bytes() - trailer_bytes - at_; }
  [[nodiscard]] std::uint32_t checksum() const { return checksum_; }
  void require(bool holds) const {
    if (!holds) file_.refuse("is cut short or damaged");
  }
  [[nodiscard]] std::string take(std::size_t count) {
    require(count <= left_bytes());
    std::string bytes;
    file_.read(at_, count, bytes);
    at_ += count;
    checksum_ = base::crc32c(bytes, checksum_);
    return bytes;
  }
  [[nodiscard]] Difference take_step() {
    const std::string head = take(step_head_bytes);
    base::ByteReader reader(head);
    const std::size_t key_bytes = reader.u32();
    const auto created = static_cast<kv::Revision>(reader.u64());
    require(key_bytes > 0 && key_bytes <= kv::record_bytes_max);
    return {take(key_bytes), take_side(reader), take_side(reader), created};
  }

 private:
  [[nodiscard]] Side take_side(base::ByteReader& reader) const {
    Side side;
    side.id.main = static_cast<kv::Revision>(reader.u64());
    side.saved_at = reader.u64();
    side.value_bytes = reader.u32();
    reader.bytes(side.digest.size()).copy(side.digest.data(), side.digest.size());
    require(side.saved_at <= begin_ && side.value_bytes <= begin_ - side.saved_at);
    return side;
  }

  const backup::Input& file_;
  std::uint64_t begin_;
  std::uint64_t at_;
  std::uint32_t checksum_ = 0;
};

}  // namespace

PlanWriter::PlanWriter(std::function<void(std::string_view)> append) : append_(std::move(append)) {
  add(std::string(plan_magic) + plan_format);
}

void PlanWriter::add(std::string_view bytes) {
  pending_ += bytes;
  size_bytes_ += bytes.size();
  if (pending_.size() < piece_bytes) return;
  append_(pending_);
  pending_.clear();
}

std::uint64_t PlanWriter::add_value(std::string_view value) {
  add(value);
  return size_bytes_ - value.size();
}

void PlanWriter::finish(base::ClusterId cluster, kv::Revision point, const std::vector<Difference>& steps) {
  const std::uint64_t index_at = size_bytes_;
  std::uint32_t checksum = 0;
  std::string bytes;
  base::ByteWriter writer(bytes);
  const auto add_to_index = [&] {
    checksum = base::crc32c(bytes, checksum);
    add(bytes);
    bytes.clear();
  };
  writer.u64(cluster.value);
  writer.u64(static_cast<std::uint64_t>(point));
  writer.u64(steps.size());
  add_to_index();
  for (const Difference& step : steps) {
    writer.u32(static_cast<std::uint32_t>(step.key.size()));
    writer.u64(static_cast<std::uint64_t>(step.created));
    put_side(writer, step.from);
    put_side(writer, step.to);
    writer.bytes(step.key);
    add_to_index();
  }
  writer.u64(index_at);
  writer.u32(checksum);
  append_(std::exchange(pending_, {}) + bytes);
}

SavedPlan read_plan(const backup::Input& file) {
  std::string bytes;
  file.read(0, std::min<std::uint64_t>(file.size_bytes(), values_begin), bytes);
  if (bytes.size() < values_begin || !bytes.starts_with(plan_magic))
    file.refuse("is no file that `whitewater undo` has saved");
  if (bytes.back() != plan_format)
    throw base::FatalError(base::ExitCode::newer_format,
                           file.name() + " was written by a newer version, or is damaged");

  file.read(file.size_bytes() - trailer_bytes, trailer_bytes, bytes);
  base::ByteReader trailer(bytes);
  const std::uint64_t index_at = trailer.u64();
  IndexReader index(file, index_at);
  index.require(index_at >= values_begin && index_at <= file.size_bytes() - trailer_bytes);
  const std::string head = index.take(index_head_bytes);
  base::ByteReader reader(head);
  SavedPlan plan{base::ClusterId(reader.u64()), static_cast<kv::Revision>(reader.u64()), {}};
  for (std::uint64_t left = reader.u64(); left > 0; --left) {
    Difference step = index.take_step();
    index.require(plan.steps.empty() || plan.steps.back().key < step.key);
    plan.steps.push_back(std::move(step));
  }
  index.require(!plan.steps.empty() && index.left_bytes() == 0 && index.checksum() == trailer.u32());
  return plan;
}

void read_saved_value(const backup::Input& file, const Side& side, std::string& out) {
  file.read(side.saved_at, side.value_bytes, out);
  if (digest_of(out) != side.digest) file.refuse_damaged("a value that does not match its SHA-256");
}

}  // namespace whitewater::undo
