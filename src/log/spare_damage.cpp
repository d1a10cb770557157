#include "log/spare_damage.hpp"

#include <algorithm>
#include <map>
#include <string>

#include "base/assert.hpp"
#include "log/block_reader.hpp"
#include "log/format.hpp"

namespace whitewater::log {
namespace {

bool contains(const std::vector<Slot>& slots, Slot slot) {
  return std::find(slots.begin(), slots.end(), slot) != slots.end();
}

// A view of a LogImage in which the `blanked` files read as zeros, as they will after they have been recreated.
class BlankedImage final : public LogImage {
 public:
  BlankedImage(LogImage& image, const std::vector<Slot>& blanked) : image_(image), blanked_(blanked) {}
  [[nodiscard]] Slot slot_count() const override { return image_.slot_count(); }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return image_.segment_bytes(); }
  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override {
    if (!contains(blanked_, slot)) return image_.read(slot, offset_bytes, size_bytes);
    zeros_.resize(size_bytes);
    return std::string_view(zeros_);
  }

 private:
  LogImage& image_;
  const std::vector<Slot>& blanked_;
  std::string zeros_;
};

std::optional<SegmentHeader> header_of(LogImage& image, Slot slot) {
  const auto block = image.read(slot, 0, block_bytes);
  SegmentHeader header;
  if (!block || check_segment_header(*block, header) != HeaderCheck::valid) return std::nullopt;
  return header;
}

// Returns the sequence number of the oldest segment that is still needed, which is the highest `first_live` on disk.
// Batch headers can be more recent than segment headers, so the batches of the two newest segments are read too. Either
// of those two can hold the end of the log.
std::uint64_t announced_first_live(LogImage& image) {
  std::map<std::uint64_t, SegmentHeader> headers;
  for (Slot slot = 0; slot < image.slot_count(); ++slot) {
    const auto header = header_of(image, slot);
    if (header && header->slot == slot) headers.emplace(header->sequence, *header);
  }
  std::uint64_t first_live = 0;
  for (const auto& [sequence, header] : headers) {
    first_live = std::max(first_live, header.first_live);
    const SegmentHeader& newest = headers.rbegin()->second;
    if (sequence != newest.sequence && sequence != newest.prev_sequence) continue;
    BlockReader reader(image, header.slot, image.segment_bytes());
    for (std::uint32_t offset = block_bytes; offset < image.segment_bytes(); offset += block_bytes) {
      const auto block = reader.view(offset, block_bytes);
      BatchHeader batch;
      if (block.empty() || check_batch_header(block, header.log_id, batch) != HeaderCheck::valid) continue;
      first_live = std::max(first_live, batch.first_live);
    }
  }
  return first_live;
}

// Returns true if the recovered log provably needs nothing from the damaged segment file `slot`. Recovery has succeeded
// without this file, so the only risk is that it held the newest entries. This function rules that out, using the
// file's header if readable, or else `log.may_end_segment`.
bool is_spare(LogImage& image, Slot slot, const RecoveredLog& log) {
  if (const auto header = header_of(image, slot)) {
    if (log.is_fresh || header->log_id != log.log_id) return false;
    if (header->slot == slot && header->sequence >= log.live.front().sequence) return false;
    if (header->slot == slot) return true;
  }
  const auto start = image.read(slot, 0, 2 * block_bytes);
  return (start && is_blank(*start)) || !log.may_end_segment;
}

}  // namespace

SpareRecovery recover_without_spares(LogImage& image, const RecoveryOptions& options, std::vector<Slot> lost) {
  BlankedImage blanked(image, lost);
  std::optional<RecoveryRefusal> first_refusal;
  std::optional<std::uint64_t> first_live;
  for (;;) {
    RecoveryResult result = recover(blanked, options);
    if (const auto* log = std::get_if<RecoveredLog>(&result)) {
      const auto needed =
          std::find_if(lost.begin(), lost.end(), [&](Slot slot) { return !is_spare(image, slot, *log); });
      if (needed == lost.end()) return {std::move(result), std::move(lost), std::move(first_refusal)};
      return {first_refusal.value_or(RecoveryRefusal{RefusalKind::corrupt, *needed, 0,
                                                     "the file is lost, and may have held the end of the log"}),
              {},
              {}};
    }
    const auto& refusal = std::get<RecoveryRefusal>(result);
    if (refusal.kind != RefusalKind::corrupt && refusal.kind != RefusalKind::unreadable) return {refusal, {}, {}};
    WW_ASSERT(refusal.slot < image.slot_count());
    if (!first_refusal) first_refusal = refusal;
    if (!first_live) first_live = announced_first_live(image);
    const auto header = header_of(image, refusal.slot);
    const bool is_live = header && header->slot == refusal.slot && header->sequence >= *first_live;
    if (is_live || contains(lost, refusal.slot)) return {*first_refusal, {}, {}};
    lost.push_back(refusal.slot);
  }
}

}  // namespace whitewater::log
