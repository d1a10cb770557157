#include "kv/image_reader.hpp"

#include <optional>
#include <utility>

#include "base/codec.hpp"
#include "base/crc32c.hpp"
#include "base/protobuf.hpp"
#include "kv/index.hpp"
#include "kv/leases.hpp"

namespace whitewater::kv {
namespace {

constexpr const char* damaged = "it is damaged";
constexpr std::size_t samples_max = 32;

class ImageReader {
 public:
  ImageReader(ImageFile& file, const StoreMeta& meta, const StoreIndexes& indexes)
      : file_(file), meta_(meta), indexes_(indexes), keys_(*indexes.keys) {}

  ReadImage read() {
    if (read_block()) read_head();
    while (is_good() && !has_ended_ && (!items_.empty() || read_block())) read_item();
    return std::move(image_);
  }

 private:
  [[nodiscard]] bool is_good() const { return image_.doubt == nullptr; }
  // Rejects the saved key index that is being loaded unless the argument `holds` is true. `doubt` is the reason to
  // report, and only the first reason is kept. Returns true if no check has failed so far.
  bool require(bool holds, const char* doubt = damaged) {
    if (!holds && is_good()) image_.doubt = doubt;
    return is_good();
  }

  bool read_block() {
    if (!require(file_.read(offset_, image_block_head_bytes, block_))) return false;
    base::ByteReader head(block_);
    const std::size_t size_bytes = head.u32();
    const std::uint32_t checksum = head.u32();
    offset_ += image_block_head_bytes;
    if (!require(size_bytes > 0 && size_bytes <= image_block_bytes_max && file_.read(offset_, size_bytes, block_)))
      return false;
    offset_ += size_bytes;
    checksum_ = base::crc32c(block_, checksum_);
    items_ = block_;
    return require(checksum == checksum_);
  }

  std::uint64_t number(std::uint64_t limit = UINT64_MAX) {
    const std::optional<std::uint64_t> value = base::take_varint(items_);
    return require(value && *value <= limit) ? value.value_or(0) : 0;
  }
  std::int64_t signed_number(std::int64_t limit) {
    return static_cast<std::int64_t>(number(static_cast<std::uint64_t>(limit)));
  }

  std::string_view bytes(std::size_t size_bytes) {
    if (!require(size_bytes <= items_.size())) return {};
    const std::string_view taken = items_.substr(0, size_bytes);
    items_.remove_prefix(size_bytes);
    return taken;
  }

  RecordId record_id() {
    const Revision main = signed_number(image_.point.revision);
    const RecordId id{main, static_cast<std::uint32_t>(number(UINT32_MAX))};
    require(main > 0 && id <= image_.point.last());
    return id;
  }

  void read_head() {
    require(bytes(image_magic.size()) == image_magic && number() == static_cast<std::uint64_t>(ImageItem::head));
    require(number() == image_version, "another version has written it");
    ImagePoint& point = image_.point;
    point.revision = signed_number(INT64_MAX - 1);
    point.lease_changes = static_cast<std::uint32_t>(number(record_sub_meta - record_sub_lease));
    point.compaction_finished = static_cast<Revision>(number());
    require(bytes(number()) == file_.owner(), "it is another store's");
    require(point.revision <= meta_.current && point.compaction_finished <= meta_.compaction_finished,
            "it is newer than the store");
    // Reject the saved key index if the store was compacted beyond the revision at which it was saved. That compaction
    // may have erased the tombstone of a key that the saved index still lists as existing.
    require(meta_.compacted <= point.revision, "a compaction has overtaken it");
    indexes_.keys->forget_counts(point.revision);
  }

  void read_item() {
    const auto kind = static_cast<ImageItem>(number(UINT8_MAX));
    if (!require(kind == ImageItem::record || !lacks_record_)) return;
    switch (kind) {
      case ImageItem::key:
        return read_key();
      case ImageItem::record:
        return read_record();
      case ImageItem::table_record:
        image_.table_records.push_back(record_id());
        require(image_.table_records.back().sub >= record_sub_lease);
        return;
      case ImageItem::kept_tombstones:
        return read_kept_tombstones();
      case ImageItem::end:
        require(Index(number()) <= meta_.applied, "it is newer than the store");
        has_ended_ = true;
        return;
      case ImageItem::head:
        break;
    }
    require(false);
  }

  void read_key() {
    const std::size_t shared = number(key_.size());
    const std::string_view rest = bytes(number(key_bytes_max - shared));
    if (!require(entry_ == nullptr || rest > std::string_view(key_).substr(shared))) return;
    key_.resize(shared);
    key_ += rest;
    entry_ = &keys_.add_key(key_);
    lacks_record_ = true;
    if (key_count_++ % sample_step_ == 0) take_sample();
  }

  // Adds the current key to the samples. If the list is full, it first drops every second sample and doubles the
  // sampling interval.
  void take_sample() {
    std::vector<std::string>& samples = image_.samples;
    if (samples.size() == samples_max) {
      for (std::size_t i = 1; i < samples_max / 2; ++i) samples[i] = std::move(samples[2 * i]);
      samples.resize(samples_max / 2);
      sample_step_ *= 2;
    }
    samples.push_back(key_);
  }

  void read_record() {
    const RecordId id = record_id();
    PutOutcome outcome{.version = signed_number(version_max)};
    std::size_t value_bytes = 0;
    LeaseId lease = 0;
    if (outcome.version != 0) {
      outcome.create_revision = id.main - signed_number(id.main - 1);
      value_bytes = number(record_bytes_max);
      lease = static_cast<LeaseId>(number());
    }
    if (!require(entry_ != nullptr && entry_->newest() < id && id.sub < record_sub_lease)) return;
    keys_.add_record(id, outcome, value_bytes);
    if (lease != 0 || entry_->has_lease()) indexes_.leases->attach(*entry_, lease);
    lacks_record_ = false;
  }

  void read_kept_tombstones() {
    const RecordId first = record_id();
    const auto count = static_cast<std::uint32_t>(number(record_sub_lease));
    const std::uint64_t record_bytes = number();
    if (require(count > 0 && first.sub <= record_sub_lease - count && first.main <= meta_.compacted)) {
      indexes_.keys->kept_tombstones().add(first, record_bytes, count);
    }
  }

  ImageFile& file_;
  const StoreMeta& meta_;
  const StoreIndexes& indexes_;
  KeyIndex::Builder keys_;
  ReadImage image_;

  std::uint64_t offset_ = 0;
  std::uint32_t checksum_ = 0;
  std::string block_;
  std::string_view items_;  // The unread part of block_.
  bool has_ended_ = false;

  std::string key_;
  const IndexEntry* entry_ = nullptr;
  bool lacks_record_ = false;
  std::uint64_t key_count_ = 0;
  std::uint64_t sample_step_ = 1;
};

}  // namespace

ReadImage read_image(ImageFile& file, const StoreMeta& meta, const StoreIndexes& indexes) {
  return ImageReader(file, meta, indexes).read();
}

}  // namespace whitewater::kv
