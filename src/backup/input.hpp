// The interfaces through which a backup is read: a file with random access, and a folder of such files. They are
// implemented in files.hpp and by the tests. A failed read throws base::FatalError.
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

  // Returns the name to use for this file in messages.
  [[nodiscard]] virtual const std::string& name() const = 0;
  [[nodiscard]] virtual std::uint64_t size_bytes() const = 0;
  // Reads `count` bytes at `offset` into `out`, replacing its content. The range must lie within size_bytes().
  virtual void read(std::uint64_t offset, std::size_t count, std::string& out) const = 0;

  // Throws base::FatalError (corrupt) with a message that consists of the file's name followed by `what`.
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
  // Opens a file in this folder. Returns null if the file does not exist.
  [[nodiscard]] virtual std::unique_ptr<Input> open(const std::string& file) const = 0;
};

// A callback that long operations call frequently to report how many bytes they have processed. `total_bytes` is zero
// if the total is unknown.
using Progress = std::function<void(const char* step, std::uint64_t done_bytes, std::uint64_t total_bytes)>;

}  // namespace whitewater::backup
