// ImageKeeper: takes a new image of the index from its draft to its place, and knows how much the present one would save a
// start. Owned by the Store, on its thread. It never waits for the disk, except in stop(). When to begin, and how fast to go
// on, is decided in replica/image_pace.hpp.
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
  // `backend` and `indexes` outlive it.
  ImageKeeper(Backend& backend, const StoreIndexes& indexes, const StoreOpening& opening);

  // `written`, here and below: the scan_units of all that this run of the store has written.
  [[nodiscard]] ImageStatus status(std::uint64_t written, Revision current, Revision compacted) const;
  // In the place of the draft, if there is one. The index names exactly the records that the store has. False: not now.
  [[nodiscard]] bool begin(ImagePoint point, std::uint64_t written);
  // `applied`: nothing while an entry is applied in part.
  void step(std::size_t units, std::optional<Index> applied);
  // A compaction begins to remove records.
  void drop_draft() { draft_.reset(); }
  // Removes the image, and makes no other. So the next start reads every record.
  void stop();
  // The store has finished a compaction that the present image does not know.
  [[nodiscard]] bool is_compaction_new(Revision finished) const {
    return !image_ || image_->point.compaction_finished != finished;
  }

 private:
  struct Image {
    ImagePoint point;
    std::uint64_t written = 0;   // at its point
    std::uint64_t replayed = 0;  // by this start, behind its point
  };
  struct Draft {
    Image image;
    ImageWriter writer;
    std::optional<Index> end{};
    bool is_published = false;
  };

  void write(Draft& draft, std::size_t units, std::optional<Index> applied);

  Backend& backend_;
  ImageFile* file_;  // null: no image is made
  const StoreIndexes& indexes_;
  std::optional<Image> image_;
  std::optional<Draft> draft_;
};

}  // namespace whitewater::kv
