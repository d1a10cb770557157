#include "api/outline.hpp"

#include <utility>

namespace whitewater::api {
namespace {

// The approximate number of response bytes that Outline::next() encodes at a time. It is small because each client that
// has stopped reading keeps one such buffer alive, and no memory budget accounts for it.
constexpr std::size_t piece_bytes = 512;
constexpr std::size_t copied_content_bytes_max = 128;

}  // namespace

void Outline::Output::append_content(std::string_view content) const {
  if (loans == nullptr || content.size() <= copied_content_bytes_max) {
    bytes += content;
  } else {
    loans->push_back({bytes.size(), content});
  }
}

void Outline::add_bytes(std::string bytes) {
  const std::size_t size_bytes = bytes.size();
  if (size_bytes == 0) return;
  add_list(1, size_bytes, [own = std::move(bytes)](std::size_t, Output out) { out.bytes += own; });
}

void Outline::add_list(std::size_t count, std::size_t size_bytes, AppendItem append) {
  if (count > 0) lists_.push_back({count, std::move(append)});
  size_bytes_ += size_bytes;
}

void Outline::add(Outline other) {
  for (List& list : other.lists_) lists_.push_back(std::move(list));
  size_bytes_ += other.size_bytes_;
}

std::string_view Outline::next() {
  if (taken_bytes_ == written_.size() && taken_loans_ == loans_.size()) write_items();
  const bool has_loan = taken_loans_ < loans_.size();
  const std::size_t end = has_loan ? loans_[taken_loans_].at : written_.size();
  if (has_loan && end == taken_bytes_) return loans_[taken_loans_++].bytes;
  const std::size_t begin = std::exchange(taken_bytes_, end);
  return std::string_view(written_).substr(begin, end - begin);
}

void Outline::write_items() {
  written_.clear();
  loans_.clear();
  taken_bytes_ = taken_loans_ = 0;
  while (list_ < lists_.size() && written_.size() < piece_bytes) {
    lists_[list_].append(item_, {written_, &loans_});
    if (++item_ < lists_[list_].count) continue;
    ++list_;
    item_ = 0;
  }
}

}  // namespace whitewater::api
