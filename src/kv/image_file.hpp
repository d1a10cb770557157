// ImageFile stores the image of a store's key index (image_format.hpp), and the draft of the next image while that is
// being written. It only reads and writes bytes. A failure here never counts as store damage, because the index can
// always be rebuilt from the records. The backend owns it, and it is called on the store's thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "kv/backend.hpp"

namespace whitewater::kv {

class ImageFile {
 public:
  virtual ~ImageFile() = default;

  // Returns the identity of the store that this file belongs to. Only a copy of that store has the same identity.
  [[nodiscard]] virtual std::string owner() const = 0;
  [[nodiscard]] virtual bool exists() const = 0;
  // Reads `size_bytes` bytes at `offset` into `out`, and waits for the disk. Returns false if they cannot be read.
  [[nodiscard]] virtual bool read(std::uint64_t offset, std::size_t size_bytes, std::string& out) = 0;
  // Removes the saved copy of the key index, and any unfinished new copy. It waits for the disk.
  virtual void remove() = 0;

  // begin_draft(), append() and publish() work in the background. They may be called only while state() is not
  // `running`.
  virtual void begin_draft() = 0;
  virtual void append(std::string bytes) = 0;
  // Replaces the saved copy of the key index with the new copy that append() has written.
  virtual void publish() = 0;
  // Returns whether the background file operation from the last begin_draft(), append() or publish() is still running,
  // is done, or has failed. Every failure is reported as `no_room`, whatever its cause, and discards the partly written
  // file.
  [[nodiscard]] virtual BackgroundWork state() = 0;
};

}  // namespace whitewater::kv
