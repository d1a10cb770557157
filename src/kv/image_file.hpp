// ImageFile: where a backend keeps the image of its store's index (image_format.hpp), and the draft of the next one. Owned
// by the backend, and called on the store's thread. It only moves bytes. No failure of it is damage, because the records
// can always be scanned instead.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "kv/backend.hpp"

namespace whitewater::kv {

class ImageFile {
 public:
  virtual ~ImageFile() = default;

  // Names the store. No other store has this name, except for a copy.
  [[nodiscard]] virtual std::string owner() const = 0;
  [[nodiscard]] virtual bool exists() const = 0;
  // Waits for the disk. False: these bytes cannot be read.
  [[nodiscard]] virtual bool read(std::uint64_t offset, std::size_t size_bytes, std::string& out) = 0;
  // Waits for the disk. Removes the draft too.
  virtual void remove() = 0;

  // These work in the background. Call one only while state() is not `running`.
  virtual void begin_draft() = 0;
  virtual void append(std::string bytes) = 0;
  // The draft takes the image's place.
  virtual void publish() = 0;
  // State of the last background operation. `no_room`: it has failed, for whatever reason, and the draft is gone.
  [[nodiscard]] virtual BackgroundWork state() = 0;
};

}  // namespace whitewater::kv
