// The scrub's side of a segment file: it opens the file by its name and reads past the page cache, so it sees what the
// next start would see. It shares nothing with the RaftLog that gave out the use, and blocks: for a worker thread. Its
// findings go back to RaftLog::on_damage, which knows whether they still count.
#pragma once

#include <optional>
#include <string>

#include "log/segment_check.hpp"
#include "log/segment_files.hpp"

namespace whitewater::log {

struct SegmentFileUse {
  SegmentUse use;
  std::string path;
  FileId id;  // of the file that the log has open
  std::uint64_t log_id = 0;
  std::uint32_t segment_bytes = 0;
  bool direct_io = true;
};

struct SegmentFileCheck : SegmentCheck {
  std::string obstacle;  // why the rest of this use was not checked, such as a lack of descriptors; that is no damage
};

// Whether the file is missing, is another one than the log has open, or has another size. Reads no data.
[[nodiscard]] std::optional<SegmentDamage> check_segment_name(const SegmentFileUse& file);
// That, and then one step of check_segment().
[[nodiscard]] SegmentFileCheck check_segment_file(const SegmentFileUse& file, std::uint32_t offset_bytes,
                                                  std::size_t budget_bytes);

}  // namespace whitewater::log
