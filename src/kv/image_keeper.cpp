#include "kv/image_keeper.hpp"

#include "kv/index.hpp"

namespace whitewater::kv {
namespace {

constexpr std::uint64_t index_bytes_per_record = 64;

}  // namespace

ImageKeeper::ImageKeeper(Backend& backend, const StoreIndexes& indexes, const StoreOpening& opening)
    : backend_(backend), file_(backend.image_file()), indexes_(indexes) {
  if (opening.image) image_ = Image{*opening.image, 0, scan_units(opening.records, opening.record_bytes)};
}

ImageStatus ImageKeeper::status(std::uint64_t written, Revision current, Revision compacted) const {
  ImageStatus status{.written = written};
  if (file_ == nullptr) return status;
  status.index_units = indexes_.keys->memory_bytes() / index_bytes_per_record;
  const bool fits = image_ && compacted <= image_->point.revision;
  status.backlog = fits ? written - image_->written + image_->replayed
                        : scan_units(status.index_units, indexes_.keys->record_bytes());
  status.is_compacted_since =
      image_ && image_->point.revision < current && compacted > image_->point.compaction_finished;
  if (!draft_) return status;
  status.draft_backlog = written - draft_->image.written;
  if (draft_->is_published || draft_->writer.has_bytes()) {
    status.draft = ImageStatus::Draft::awaits_file;
  } else {
    status.draft = draft_->end ? ImageStatus::Draft::awaits_flush : ImageStatus::Draft::writing;
  }
  return status;
}

bool ImageKeeper::begin(ImagePoint point, std::uint64_t written) {
  if (file_ == nullptr || file_->state() == BackgroundWork::running || backend_.failure()) return false;
  file_->begin_draft();
  draft_.emplace(Draft{{point, written}, ImageWriter(file_->owner(), point)});
  return true;
}

void ImageKeeper::write(Draft& draft, std::size_t units, std::optional<Index> applied) {
  if (draft.end || draft.writer.has_bytes() || !draft.writer.write_some(indexes_, units) || !applied) return;
  draft.writer.end(*applied);
  draft.end = applied;
}

void ImageKeeper::step(std::size_t units, std::optional<Index> applied) {
  if (!draft_) return;
  Draft& draft = *draft_;
  write(draft, units, applied);
  const BackgroundWork state = file_->state();
  if (state == BackgroundWork::running) return;
  if (state == BackgroundWork::no_room || draft.is_published) {
    if (state == BackgroundWork::done) image_ = draft.image;
    draft_.reset();
  } else if (draft.writer.has_bytes()) {
    file_->append(draft.writer.take_bytes());
  } else if (draft.end && backend_.flushed_index() >= *draft.end) {
    // Replace the saved copy of the key index only after the store has flushed everything that the new copy depends on.
    // Otherwise a crash could leave a copy that is newer than the store and so cannot be used.
    file_->publish();
    draft.is_published = true;
  }
}

void ImageKeeper::stop() {
  if (file_ != nullptr) file_->remove();
  file_ = nullptr;
  image_.reset();
  draft_.reset();
}

}  // namespace whitewater::kv
