// ImageOnDisk keeps the index image (a saved copy of the key index) in the file INDEX in the store's directory. RocksDB
// and earlier versions ignore that file. RocksdbBackend owns this object and uses it on the store's thread. A new image
// is first written as a draft on the thread `index-image`, which starts with the first draft.
#pragma once

#include <future>
#include <optional>
#include <string>

#include "base/unique_fd.hpp"
#include "kv/image_file.hpp"
#include "kv/rocksdb/write_thread.hpp"

namespace whitewater::kv {

class ImageOnDisk final : public ImageFile {
 public:
  // The constructor removes any unfinished image file that an earlier run has left.
  ImageOnDisk(std::string directory, std::string owner);
  ~ImageOnDisk() override;
  ImageOnDisk(const ImageOnDisk&) = delete;
  ImageOnDisk& operator=(const ImageOnDisk&) = delete;

  [[nodiscard]] std::string owner() const override { return owner_; }
  [[nodiscard]] bool exists() const override;
  [[nodiscard]] bool read(std::uint64_t offset, std::size_t size_bytes, std::string& out) override;
  void remove() override;
  void begin_draft() override;
  void append(std::string bytes) override;
  void publish() override;
  [[nodiscard]] BackgroundWork state() override;

 private:
  // Runs `work` on the background thread. `work` returns whether it succeeded.
  void begin(std::function<bool()> work);
  [[nodiscard]] bool write_draft(std::string_view bytes);
  void remove_draft();

  std::string directory_;
  std::string path_;
  std::string draft_path_;
  std::string owner_;
  base::UniqueFd image_;  // The image file, which is open while it is read at startup.
  // The next three fields belong to the background thread while it runs a task.
  base::UniqueFd draft_;
  std::uint64_t draft_bytes_ = 0;
  bool has_failed_ = false;
  std::future<void> work_;
  std::optional<WriteThread> thread_;
};

}  // namespace whitewater::kv
