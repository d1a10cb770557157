// These functions check a segment file for the scrub (the background integrity check). They open the file by name and
// bypass the page cache, so they see what the next start would see. They block and share no state with RaftLog, so they
// are meant for a worker thread. The caller passes their findings to RaftLog::on_damage, which discards outdated ones.
#pragma once

#include <optional>
#include <string>

#include "log/segment_check.hpp"
#include "log/segment_files.hpp"

namespace whitewater::log {

struct SegmentFileUse {
  SegmentUse use;
  std::string path;
  FileId id;  // The device and inode of the file that the log has open.
  std::uint64_t log_id = 0;
  std::uint32_t segment_bytes = 0;
  bool direct_io = true;
};

struct SegmentFileCheck : SegmentCheck {
  // The reason why the rest of the segment could not be checked, such as a lack of file descriptors. This does not
  // indicate damage.
  std::string obstacle;
};

// Reports damage if the file is missing, is not the file that the log has open, or has the wrong size. It does not read
// the file's data.
[[nodiscard]] std::optional<SegmentDamage> check_segment_name(const SegmentFileUse& file);
// Runs check_segment_name(), and then one step of check_segment() on the file.
[[nodiscard]] SegmentFileCheck check_segment_file(const SegmentFileUse& file, std::uint32_t offset_bytes,
                                                  std::size_t budget_bytes);

}  // namespace whitewater::log
