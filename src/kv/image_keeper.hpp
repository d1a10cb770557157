// ImageKeeper writes a new image (a saved copy) of the key index as a draft, and then publishes it. It also estimates
// how much work the current image would save at startup. When to start a draft and how fast to write it is decided in
// replica/image_pace.hpp. The Store owns the keeper and uses it on its thread. Only stop() waits for the disk.
#pragma once

#include <cstdint>
#include <optional>

#include "kv/image_file.hpp"
#include "kv/image_status.hpp"
#include "kv/image_writer.hpp"
#include "kv/index_loader.hpp"

namespace whitewater::kv {

class ImageKeeper {
 public:
  // `backend` and `indexes` must outlive the keeper.
  ImageKeeper(Backend& backend, const StoreIndexes& indexes, const StoreOpening& opening);

  // Returns the state of the image and its draft. Here and in begin(), `written` is the amount that the store has
  // written since it was opened, in scan_units.
  [[nodiscard]] ImageStatus status(std::uint64_t written, Revision current, Revision compacted) const;
  // Starts a new draft at `point`, and discards any existing draft. The index must list exactly the records that the
  // store has. Returns false if no draft can be started now.
  [[nodiscard]] bool begin(ImagePoint point, std::uint64_t written);
  // Does about `units` of work on the draft. `applied` is the store's applied index, or nullopt while an entry is only
  // partly applied.
  void step(std::size_t units, std::optional<Index> applied);
  // Discards the draft. The store calls this when a compaction starts to remove records.
  void drop_draft() { draft_.reset(); }
  // Removes the image and stops writing new ones, so that the next startup reads every record.
  void stop();
  // Returns true if the current image does not reflect the compaction that has finished at revision `finished`, or if
  // there is no image.
  [[nodiscard]] bool is_compaction_new(Revision finished) const {
    return !image_ || image_->point.compaction_finished != finished;
  }

 private:
  struct Image {
    ImagePoint point;
    // The store's count of written data (in scan_units) at the moment when this image was started.
    std::uint64_t written = 0;
    // The cost (in scan_units) of the records newer than this image that the store had to read when it was opened.
    std::uint64_t replayed = 0;
  };
  struct Draft {
    Image image;
    ImageWriter writer;
    std::optional<Index> end{};
    bool is_published = false;
  };

  void write(Draft& draft, std::size_t units, std::optional<Index> applied);

  Backend& backend_;
  ImageFile* file_;  // The file is null if no images are written for this store.
  const StoreIndexes& indexes_;
  std::optional<Image> image_;
  std::optional<Draft> draft_;
};

}  // namespace whitewater::kv
