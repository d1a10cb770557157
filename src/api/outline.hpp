// An Outline is an encoded response whose lists are encoded lazily, item by item, as the client reads them. A large
// response is therefore in memory only once, and is never encoded in a single turn of the event loop. The Outline does
// no I/O. It refers to the response, which must outlive it.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::api {

class Outline {
 public:
  // A key or value that is too long to copy into the output buffer, and is referenced instead. When the response is
  // sent, `bytes` is inserted at offset `at` of that buffer.
  struct Loan {
    std::size_t at;
    std::string_view bytes;
  };
  // The destination to which list items are encoded.
  struct Output {
    void append_content(std::string_view content) const;

    std::string& bytes;
    // If this is not null, a long key or value is not copied into `bytes`. A reference to it is appended to this
    // vector, so that it can be sent from where it is.
    std::vector<Loan>* loans = nullptr;
  };
  using AppendItem = std::function<void(std::size_t item, Output out)>;

  void add_bytes(std::string bytes);
  // Adds a list of `count` items, which `append` will encode later. `size_bytes` is the encoded size of all items
  // together.
  void add_list(std::size_t count, std::size_t size_bytes, AppendItem append);
  void add(Outline other);

  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // Returns the next piece of the encoded response, or an empty view at the end. The piece is valid until the next
  // call. A long key or value that was not copied is returned as a piece of its own. Apart from that, an element of a
  // repeated field is never split across pieces.
  [[nodiscard]] std::string_view next();

 private:
  struct List {
    std::size_t count;
    AppendItem append;
  };

  void write_items();

  std::vector<List> lists_;
  std::size_t size_bytes_ = 0;
  std::size_t list_ = 0;  // The index of the list that contains the next item to encode.
  std::size_t item_ = 0;
  std::string written_;
  std::vector<Loan> loans_;
  std::size_t taken_bytes_ = 0;  // The number of bytes of `written_` that next() has already returned.
  std::size_t taken_loans_ = 0;
};

}  // namespace whitewater::api
