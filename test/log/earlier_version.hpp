// EarlierVersion: a LogRig::Tap that makes the planner's writes those of the versions before batches restated the log.
// It takes the restating records out of each batch, and mends the checksums and the chain.
#pragma once

#include <map>

#include "log/log_rig.hpp"

namespace whitewater::log {

class EarlierVersion {
 public:
  void operator()(CrashDisk& /*disk*/, const WriteOp& op, std::string& bytes) {
    if (op.offset_bytes == 0) {
      SegmentHeader header;
      WW_ASSERT(check_segment_header(bytes, header) == HeaderCheck::valid);
      header.prev_crc = on_disk(header.prev_crc);
      header.slot_count = 0;
      return seal_segment_header(header, bytes.data());
    }
    BatchHeader header;
    WW_ASSERT(check_batch_header(bytes, rig_log_id, header) == HeaderCheck::valid);
    const bool closes =
        header.record_count == restating_records + 1 && may_end_segment(header, bytes, segment_bytes_max);
    const std::uint32_t records = restating_records + (closes ? 1U : 0U);
    bytes.erase(sizeof header, records * small_record_bytes).resize(header.length_bytes);
    header.record_count -= records;
    header.payload_bytes -= static_cast<std::uint32_t>(records * small_record_bytes);
    header.prev_crc = on_disk(header.prev_crc);
    crcs_[header.crc] = seal_batch(header, rig_log_id, bytes.data());
  }

 private:
  // After a recovery the planner has the checksum from the disk.
  [[nodiscard]] std::uint32_t on_disk(std::uint32_t crc) const { return crcs_.contains(crc) ? crcs_.at(crc) : crc; }
  std::map<std::uint32_t, std::uint32_t> crcs_;
};

}  // namespace whitewater::log
