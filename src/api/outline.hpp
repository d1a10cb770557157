// Outline: an encoded response in which the lists are left out, to be encoded item by item as the client takes them. So
// a large response is in memory once, and is never encoded in one turn. Pure; it refers to its response, which outlives
// it.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace whitewater::api {

class Outline {
 public:
  // A key or value that is too long to copy. It stands at this offset of the items' bytes.
  struct Loan {
    std::size_t at;
    std::string_view bytes;
  };
  // Where items are written.
  struct Output {
    void append_content(std::string_view content) const;

    std::string& bytes;
    std::vector<Loan>* loans = nullptr;  // null: everything is copied
  };
  using AppendItem = std::function<void(std::size_t item, Output out)>;

  void add_bytes(std::string bytes);
  // `size_bytes` is what all items take together.
  void add_list(std::size_t count, std::size_t size_bytes, AppendItem append);
  void add(Outline other);

  [[nodiscard]] std::size_t size_bytes() const { return size_bytes_; }
  // The next piece, valid until the next call; none at the end. It ends behind an item, or before or behind a loan.
  [[nodiscard]] std::string_view next();

 private:
  struct List {
    std::size_t count;
    AppendItem append;
  };

  void write_items();

  std::vector<List> lists_;
  std::size_t size_bytes_ = 0;
  std::size_t list_ = 0;  // of the next item
  std::size_t item_ = 0;
  std::string written_;
  std::vector<Loan> loans_;
  std::size_t taken_bytes_ = 0;  // of written_
  std::size_t taken_loans_ = 0;
};

}  // namespace whitewater::api
