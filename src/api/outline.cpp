#include "api/outline.hpp"

#include <utility>

namespace whitewater::api {
namespace {

constexpr std::size_t outline_piece_bytes = 4UL << 10;

std::size_t memory_of(const std::vector<kv::KeyValue>& pairs) {
  std::size_t bytes = 0;
  for (const kv::KeyValue& pair : pairs) bytes += kv::size_bytes(pair);
  return bytes;
}

struct MemoryOf {
  std::size_t operator()(const kv::RangeResponse& response) const { return memory_of(response.kvs); }
  std::size_t operator()(const kv::PutResponse& response) const {
    return response.prev_kv ? kv::size_bytes(*response.prev_kv) : 0;
  }
  std::size_t operator()(const HasOutline auto& response) const { return api::memory_bytes(response); }
};

}  // namespace

void Outline::add_text(std::string text) {
  if (!text.empty()) add_list(1, [text = std::move(text)](std::size_t, std::string& out) { out += text; });
}

void Outline::add_list(std::size_t count, AppendItem append) {
  if (count > 0) lists_.push_back({count, std::move(append)});
}

void Outline::add(Outline other) {
  for (List& list : other.lists_) lists_.push_back(std::move(list));
}

std::string_view Outline::next() {
  piece_.clear();
  while (list_ < lists_.size() && piece_.size() < outline_piece_bytes) {
    lists_[list_].append(item_, piece_);
    if (++item_ < lists_[list_].count) continue;
    ++list_;
    item_ = 0;
  }
  return piece_;
}

std::size_t memory_bytes(const kv::DeleteRangeResponse& response) { return memory_of(response.prev_kvs); }

std::size_t memory_bytes(const kv::TxnResponse& response) {
  std::size_t bytes = 0;
  for (const kv::ResponseOp& operation : response.responses) bytes += std::visit(MemoryOf(), operation.op);
  return bytes;
}

std::size_t memory_bytes(const LeaseTimeToLiveResponse& response) {
  std::size_t bytes = 0;
  for (const std::string& key : response.keys) bytes += sizeof(std::string) + key.size();
  return bytes;
}

}  // namespace whitewater::api
