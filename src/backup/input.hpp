// What a backup is read from: a file that can be read at any place, and a folder of such files. Implemented by files.hpp
// and by the tests. A failure to read leaves as base::FatalError.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "base/error.hpp"

namespace whitewater::backup {

class Input {
 public:
  virtual ~Input() = default;

  // For messages.
  [[nodiscard]] virtual const std::string& name() const = 0;
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Replaces `out`. The range lies within size_bytes().
  virtual void read(std::uint64_t offset, std::size_t count, std::string& out) const = 0;

  // `what` continues a sentence that begins with the file's name.
  [[noreturn]] void refuse(const std::string& what) const {
    throw base::FatalError(base::ExitCode::corrupt, name() + " " + what);
  }
  [[noreturn]] void refuse_damaged(const std::string& what) const { refuse("is damaged: it holds " + what); }
};

class InputFolder {
 public:
  virtual ~InputFolder() = default;

  [[nodiscard]] virtual const std::string& name() const = 0;
  [[nodiscard]] virtual std::vector<std::string> list() const = 0;
  // Null when there is no such file.
  [[nodiscard]] virtual std::unique_ptr<Input> open(const std::string& file) const = 0;
};

// Called often during long work, with the bytes that are done. A total of zero is not known.
using Progress = std::function<void(const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes)>;

}  // namespace whitewater::backup
