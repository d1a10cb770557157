#include "log/segment_file_check.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "base/assert.hpp"
#include "log/format.hpp"

namespace whitewater::log {
namespace {

class OneSegment final : public LogImage {
 public:
  OneSegment(const SegmentFileUse& file, int fd) : file_(file), fd_(fd) {}
  [[nodiscard]] Slot slot_count() const override { return file_.use.slot + 1; }
  [[nodiscard]] std::uint32_t segment_bytes() const override { return file_.segment_bytes; }
  [[nodiscard]] base::Result<std::string_view> read(Slot slot, std::uint32_t offset_bytes,
                                                    std::uint32_t size_bytes) override {
    WW_ASSERT(slot == file_.use.slot);
    // Drop the entire file from the page cache, because the kernel drops only folios that lie completely within the
    // given range. Dirty pages stay cached.
    if (!file_.direct_io) (void)::posix_fadvise(fd_, 0, 0, POSIX_FADV_DONTNEED);
    buffer_ = allocate_aligned(size_bytes);
    auto bytes = read_blocks(fd_, buffer_.get(), offset_bytes, size_bytes);
    if (!bytes && !is_damage_error(bytes.error().value())) other_error_ = bytes.error().value();
    return bytes;
  }
  [[nodiscard]] int other_error() const { return other_error_; }

 private:
  const SegmentFileUse& file_;
  int fd_;
  AlignedBytes buffer_;
  int other_error_ = 0;
};

SegmentFileCheck ended(const SegmentFileUse& file, std::optional<SegmentDamage> damage, int error) {
  return {{file.use.durable_bytes, true, 0, std::move(damage)},
          error != 0 ? "cannot read " + file.path + ": " + std::strerror(error) : std::string()};
}

}  // namespace

std::optional<SegmentDamage> check_segment_name(const SegmentFileUse& file) {
  struct stat status{};
  if (::stat(file.path.c_str(), &status) != 0) {
    const int error = errno;
    if (error == ENOENT || error == ENOTDIR) return SegmentDamage{std::nullopt, file.path + " is missing"};
    if (!is_damage_error(error)) return std::nullopt;
    return SegmentDamage{std::nullopt, file.path + " cannot be examined: " + std::strerror(error)};
  }
  if (id_of(status) != file.id)
    return SegmentDamage{std::nullopt, file.path + " is not the file that the log has open"};
  const auto size = static_cast<std::uint64_t>(status.st_size);
  if (size == file.segment_bytes) return std::nullopt;
  SegmentDamage damage{std::nullopt, file.path + " has " + std::to_string(size) +
                                         " bytes, and a segment of this log has " + std::to_string(file.segment_bytes)};
  if (size < file.segment_bytes) damage.range = {static_cast<std::uint32_t>(size), file.segment_bytes};
  return damage;
}

SegmentFileCheck check_segment_file(const SegmentFileUse& file, std::uint32_t offset_bytes, std::size_t budget_bytes) {
  if (auto damage = check_segment_name(file)) return ended(file, std::move(damage), 0);
  const UniqueFd fd(::open(file.path.c_str(), O_RDONLY | O_CLOEXEC | (file.direct_io ? O_DIRECT : 0)));
  if (!fd.is_open()) return ended(file, std::nullopt, errno);
  if (!file.direct_io) (void)::posix_fadvise(fd.get(), 0, 0, POSIX_FADV_RANDOM);  // Disable read-ahead.
  OneSegment image(file, fd.get());
  SegmentCheck check = check_segment(image, file.log_id, file.use, offset_bytes, budget_bytes);
  if (image.other_error() != 0) return ended(file, std::nullopt, image.other_error());
  if (check.damage) check.damage->sentence += " (" + file.path + ")";
  return {std::move(check), {}};
}

}  // namespace whitewater::log
