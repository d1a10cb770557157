#include "log/segment_check.hpp"

#include <algorithm>

#include "base/assert.hpp"
#include "log/block_reader.hpp"
#include "log/format.hpp"

namespace whitewater::log {
namespace {

constexpr std::uint32_t free_check_bytes = 2 * block_bytes;

class SegmentWalk {
 public:
  SegmentWalk(LogImage& image, std::uint64_t log_id, const SegmentUse& use, std::uint32_t offset, std::uint32_t stop)
      : reader_(image, use.slot, std::min(stop + block_bytes, use.durable_bytes)),
        log_id_(log_id),
        use_(use),
        offset_(offset),
        stop_(stop) {}

  SegmentCheck run() {
    if (use_.sequence == 0) {
      offset_ = free_check_bytes;
      if (reader_.view(0, free_check_bytes).empty()) report(0, "the device cannot read it");
    } else {
      if (offset_ == 0) check_header();
      while (!damage_ && offset_ < stop_) check_batch();
    }
    return {offset_, offset_ >= use_.durable_bytes, reader_.read_bytes(), std::move(damage_)};
  }

 private:
  void report(std::uint32_t begin, const std::string& what) {
    damage_ = {ByteRange{begin, offset_},
               "segment file " + std::to_string(use_.slot) + ", offset " + std::to_string(begin) + ": " + what};
  }

  void check_header() {
    const auto block = reader_.view(0, block_bytes);
    offset_ = block_bytes;
    if (block.empty()) return report(0, "the device cannot read the header");
    SegmentHeader header;
    const bool is_whole = check_segment_header(block, header) == HeaderCheck::valid && header.log_id == log_id_ &&
                          header.slot == use_.slot && header.sequence == use_.sequence;
    if (!is_whole) report(0, "the header is damaged");
  }

  std::optional<BatchHeader> batch_at(std::uint32_t offset) {
    if (offset >= use_.durable_bytes) return std::nullopt;
    const auto block = reader_.view(offset, block_bytes);
    BatchHeader header;
    if (block.empty() || check_batch_header(block, log_id_, header) != HeaderCheck::valid) return std::nullopt;
    const bool is_here = header.segment_sequence == use_.sequence && header.offset_bytes == offset &&
                         header.length_bytes <= use_.durable_bytes - offset;
    return is_here ? std::optional(header) : std::nullopt;
  }

  void check_batch() {
    const std::uint32_t begin = offset_;
    const auto header = batch_at(begin);
    if (!header) {
      const bool is_unreadable = reader_.view(begin, block_bytes).empty();
      // The damaged batch's length is unknown, so search for the next valid batch header. If this call's read budget
      // runs out first, the next call reports the remaining bad blocks as separate damage.
      offset_ += block_bytes;
      while (offset_ < stop_ && !batch_at(offset_)) offset_ += block_bytes;
      return report(begin, is_unreadable ? "the device cannot read a batch" : "a batch is damaged or missing");
    }
    offset_ += header->length_bytes;
    const auto batch = reader_.view(begin, header->length_bytes);
    if (batch.empty()) return report(begin, "the device cannot read a batch");
    if (!is_payload_intact(*header, batch)) return report(begin, "a batch is damaged");
    // Each batch header repeats the checksum of the previous batch's header, so check that the next batch matches this
    // one. A mismatch means that the disk lost a write, and an older but intact batch is still in its place. The
    // mismatch does not show which of the two batches is the old one, so report both.
    const auto next = batch_at(offset_);
    if (!next || next->prev_crc == header->crc) return;
    offset_ += next->length_bytes;
    report(begin, "a batch is not the one that was written last");
  }

  BlockReader reader_;
  const std::uint64_t log_id_;
  const SegmentUse use_;
  std::uint32_t offset_;
  const std::uint32_t stop_;
  std::optional<SegmentDamage> damage_;
};

}  // namespace

SegmentCheck check_segment(LogImage& image, std::uint64_t log_id, const SegmentUse& use, std::uint32_t offset_bytes,
                           std::size_t budget_bytes) {
  WW_ASSERT(offset_bytes % block_bytes == 0);
  WW_ASSERT(use.durable_bytes <= image.segment_bytes());
  const std::size_t budget = round_up_to_block(std::clamp<std::size_t>(budget_bytes, 1, segment_bytes_max));
  const auto stop = static_cast<std::uint32_t>(std::min<std::size_t>(offset_bytes + budget, use.durable_bytes));
  return SegmentWalk(image, log_id, use, offset_bytes, stop).run();
}

}  // namespace whitewater::log
