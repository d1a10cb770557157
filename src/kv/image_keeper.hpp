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

  // Returns the state of the saved copy of the key index, and of any new copy that is being written. `written` is how
  // much the store has written since it was opened, as measured by scan_units().
  [[nodiscard]] ImageStatus status(std::uint64_t written, Revision current, Revision compacted) const;
  // Starts saving the in-memory key index to disk, and discards any unfinished copy. The index must list exactly the
  // records that the store has. `point` is the store's current position in its history, and `written` is the store's
  // write volume since it was opened (see scan_units()). Returns false if saving cannot start now.
  [[nodiscard]] bool begin(ImagePoint point, std::uint64_t written);
  // Continues saving the key index to disk after begin(), and serializes about `units` more records. `applied` is the
  // store's applied index, or nullopt while an entry is only partly applied.
  void step(std::size_t units, std::optional<Index> applied);
  // Discards the unfinished copy of the key index, if any. The store calls this when a compaction starts to remove
  // records.
  void drop_draft() { draft_.reset(); }
  // Removes the saved copy of the key index and stops writing new ones, so that the next startup reads every record.
  void stop();
  // Returns true if the saved copy of the key index does not reflect the compaction that has finished at revision
  // `finished`, or if there is no saved copy.
  [[nodiscard]] bool is_compaction_new(Revision finished) const {
    return !image_ || image_->point.compaction_finished != finished;
  }

 private:
  struct Image {
    ImagePoint point;
    // How much the store had written when saving this copy of the key index began. It is counted since the store was
    // opened, in scan_units().
    std::uint64_t written = 0;
    // How much data startup had to read in addition to this saved key index, in scan_units(). It is 0 unless startup
    // loaded this copy.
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
  ImageFile* file_;  // The file that holds the saved copy of the key index. It is null if this store saves none.
  const StoreIndexes& indexes_;
  std::optional<Image> image_;
  std::optional<Draft> draft_;
};

}  // namespace whitewater::kv
