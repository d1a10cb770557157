#include "sim/bit_rot.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "log/format.hpp"

namespace whitewater::sim {
namespace {

constexpr std::uint64_t flips_max = 8;

std::uint32_t draw_block(const log::CrashDisk& disk, base::Rng& rng) {
  return static_cast<std::uint32_t>(rng.in_range(0, disk.segment_bytes() / log::block_bytes - 1)) * log::block_bytes;
}

log::Slot draw_slot(const log::CrashDisk& disk, base::Rng& rng) {
  return static_cast<log::Slot>(rng.in_range(0, disk.slot_count() - 1));
}

std::string damage(log::CrashDisk& disk, const VouchedRegion& region, base::Rng& rng) {
  const auto draw_offset = [&] {
    return static_cast<std::uint32_t>(region.offset_bytes + rng.in_range(0, region.size_bytes - 1));
  };
  switch (rng.in_range(0, 4)) {
    case 0:
      disk.zero(region.slot, draw_offset() / log::sector_bytes * log::sector_bytes, log::sector_bytes);
      return "a sector of zeros";
    case 1:
      disk.zero(region.slot, region.offset_bytes, region.size_bytes);
      return "a lost write";
    case 2: {
      const log::Slot from = draw_slot(disk, rng);
      const std::uint32_t from_offset = draw_block(disk, rng);
      disk.copy(from, from_offset, region.slot, draw_offset() / log::block_bytes * log::block_bytes, log::block_bytes);
      return fmt::format("a misdirected write of the block at {} in file {}", from_offset, from);
    }
    default:
      const std::uint64_t flips = rng.in_range(1, flips_max);
      for (std::uint64_t i = 0; i < flips; ++i) {
        const std::uint32_t offset = draw_offset();
        disk.flip_bit(region.slot, offset, static_cast<int>(rng.in_range(0, 7)));
      }
      return fmt::format("{} flipped bits", flips);
  }
}

// `vouched` becomes the sequence of the last batch that a later one vouches for.
std::vector<VouchedRegion> all_regions(log::CrashDisk& disk, const log::RecoveredLog& recovered,
                                       std::uint64_t& vouched) {
  std::vector<VouchedRegion> regions;
  for (const log::RecoveredSegment& segment : recovered.live) {
    log::SegmentHeader header;
    const auto check = log::check_segment_header(*disk.read(segment.slot, 0, log::block_bytes), header);
    WW_ASSERT(check == log::HeaderCheck::valid);
    vouched = std::max(vouched, header.durable_upto);
    regions.push_back({segment.slot, 0, sizeof header, header.first_batch_sequence});
    std::uint32_t offset = log::block_bytes;
    for (std::uint64_t sequence = header.first_batch_sequence; sequence <= segment.last_sequence; ++sequence) {
      log::BatchHeader batch;
      const auto found =
          log::check_batch_header(*disk.read(segment.slot, offset, log::block_bytes), recovered.log_id, batch);
      WW_ASSERT(found == log::HeaderCheck::valid && batch.sequence == sequence);
      vouched = std::max(vouched, batch.durable_upto);
      regions.push_back(
          {segment.slot, offset, static_cast<std::uint32_t>(sizeof batch) + batch.payload_bytes, sequence});
      offset += batch.length_bytes;
    }
  }
  return regions;
}

}  // namespace

std::vector<VouchedRegion> vouched_regions(log::CrashDisk& disk, const log::RecoveredLog& recovered) {
  std::uint64_t vouched = 0;
  std::vector<VouchedRegion> regions = all_regions(disk, recovered, vouched);
  std::erase_if(regions, [&](const VouchedRegion& region) { return region.sequence > vouched; });
  return regions;
}

std::string rot(log::CrashDisk& disk, const VouchedRegion& region, base::Rng& rng) {
  return fmt::format("{} in segment file {} in the {} bytes at offset {}", damage(disk, region, rng), region.slot,
                     region.size_bytes, region.offset_bytes);
}

void RottingDisk::submit(const log::WriteOp& op) {
  actual_.submit(op);
  if (intended_) intended_->submit(op);
}

void RottingDisk::complete(std::uint64_t id) {
  actual_.complete(id);
  if (intended_) intended_->complete(id);
}

void RottingDisk::make_slot(log::Slot slot) {
  damaged_.erase(slot);
  actual_.make_slot(slot);
  if (intended_) intended_->make_slot(slot);
}

void RottingDisk::crash_random(base::Rng& rng) {
  base::Rng same = rng;
  actual_.crash_random(rng);
  if (intended_) intended_->crash_random(same);
}

log::RecoveredLog RottingDisk::recover_intended(core::Index keep_from) {
  if (!intended_) intended_ = actual_;
  return std::get<log::RecoveredLog>(log::recover(*intended_, {node_, {}, keep_from, SIZE_MAX}));
}

std::optional<log::RecoveredLog> RottingDisk::intended_log() {
  log::RecoveredLog recovered = recover_intended(core::Index(UINT64_MAX));
  return recovered.last_index.is_zero() ? std::nullopt : std::optional(std::move(recovered));
}

bool RottingDisk::may_damage(const log::RecoveredLog& log, log::Slot slot) {
  const auto is_at_end = [&](log::Slot one) {
    return log.live.end() - std::ranges::find(log.live, one, &log::RecoveredSegment::slot) <= 2;
  };
  if (is_at_end(slot) && std::ranges::any_of(damaged_, is_at_end)) return false;
  damaged_.insert(slot);
  return true;
}

std::optional<std::string> RottingDisk::rot_in_use(std::uint64_t per_mille, base::Rng& rng) {
  const auto log = intended_log();
  const auto regions = log ? vouched_regions(*intended_, *log) : std::vector<VouchedRegion>();
  if (regions.empty()) return std::nullopt;
  const std::size_t position = std::min<std::size_t>(regions.size() * per_mille / 1000, regions.size() - 1);
  const VouchedRegion& region = regions[position];
  if (!may_damage(*log, region.slot)) return std::nullopt;
  if (region.offset_bytes != log::block_bytes || rng.chance(1, 2)) return rot(actual_, region, rng);
  actual_.zero(region.slot, 0, region.offset_bytes + region.size_bytes);
  return fmt::format("zeros in the header and the first batch of segment file {}", region.slot);
}

// The log goes on where the batch was, so the intended one loses it too.
std::optional<std::string> RottingDisk::rot_last_batch(base::Rng& rng) {
  const auto log = intended_log();
  if (!log) return std::nullopt;
  std::uint64_t vouched = 0;
  const VouchedRegion last = all_regions(*intended_, *log, vouched).back();
  if (last.sequence <= std::max<std::uint64_t>(vouched, 1) || last.offset_bytes == 0) return std::nullopt;
  if (damaged_.contains(last.slot)) return std::nullopt;
  const auto offset = static_cast<std::uint32_t>(last.offset_bytes + rng.in_range(0, last.size_bytes - 1));
  intended_->flip_bit(last.slot, offset, 0);
  // What is left of a torn write behind it may vouch for it.
  const bool is_noticed =
      !std::holds_alternative<log::RecoveredLog>(log::recover(*intended_, {node_, {}, core::Index(UINT64_MAX), 0}));
  (is_noticed ? *intended_ : actual_).flip_bit(last.slot, offset, 0);
  if (is_noticed) return std::nullopt;
  return fmt::format("a flipped bit in the last batch, in segment file {} at offset {}", last.slot, offset);
}

// A write that is under way may be about to take the file into use.
std::optional<std::string> RottingDisk::rot_unused(base::Rng& rng) {
  const auto log = intended_log();
  const log::Slot slot = draw_slot(actual_, rng);
  if (!log || !actual_.pending().empty() || std::ranges::count(log->live, slot, &log::RecoveredSegment::slot) > 0) {
    return std::nullopt;
  }
  return rot(actual_, {slot, rng.chance(1, 2) ? 0 : draw_block(actual_, rng), log::block_bytes}, rng) + ", unused";
}

std::optional<std::string> RottingDisk::make_bad_sectors(base::Rng& rng) {
  const auto log = intended_log();
  const log::Slot slot = draw_slot(actual_, rng);
  if (!log || !may_damage(*log, slot)) return std::nullopt;
  const bool is_whole_file = rng.chance(1, 3);
  const std::uint32_t offset = is_whole_file ? 0 : draw_block(actual_, rng);
  actual_.make_unreadable(slot, offset, is_whole_file ? actual_.segment_bytes() : log::block_bytes);
  return is_whole_file ? fmt::format("segment file {} is unreadable", slot)
                       : fmt::format("a bad block in segment file {} at offset {}", slot, offset);
}

std::optional<std::string> RottingDisk::erase() {
  if (!intended_log()) return std::nullopt;
  for (log::Slot slot = 0; slot < actual_.slot_count(); ++slot) actual_.make_slot(slot);
  return "the whole log is zeros";
}

}  // namespace whitewater::sim
