// Outline: an encoded response in which the lists are left out, to be encoded item by item as the client takes them. So
// a large response is in memory once, and is never encoded in one turn. Pure; it refers to its response, which outlives
// it. Each codec makes its own.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "api/lease.hpp"
#include "kv/types.hpp"

namespace whitewater::api {

class Outline {
 public:
  using AppendItem = std::function<void(std::size_t item, std::string& out)>;

  void add_text(std::string text);
  void add_list(std::size_t count, AppendItem append);
  void add(Outline other);

  // The next bytes, valid until the next call; none at the end.
  [[nodiscard]] std::string_view next();
  // Of the buffer for those bytes, which grows to the largest item.
  [[nodiscard]] std::size_t buffer_bytes() const { return piece_.capacity(); }

 private:
  struct List {
    std::size_t count;
    AppendItem append;
  };

  std::vector<List> lists_;
  std::size_t list_ = 0;
  std::size_t item_ = 0;
  std::string piece_;
};

// A response that takes more memory is sent by its outline.
inline constexpr std::size_t plain_response_bytes_max = 64UL << 10;

// What a response takes in memory, for those that can be large.
[[nodiscard]] std::size_t memory_bytes(const kv::DeleteRangeResponse& response);
[[nodiscard]] std::size_t memory_bytes(const kv::TxnResponse& response);
[[nodiscard]] std::size_t memory_bytes(const LeaseTimeToLiveResponse& response);
template <class Response>
concept HasOutline = requires(const Response& response) { api::memory_bytes(response); };

}  // namespace whitewater::api
