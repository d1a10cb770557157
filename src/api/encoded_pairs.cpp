#include "api/encoded_pairs.hpp"

#include <utility>

#include "api/message_size.hpp"
#include "api/response.hpp"
#include "kv/backend.hpp"
#include "kv/damage.hpp"

namespace whitewater::api {

void EncodedPairs::add(const kv::PairHead& pair, std::string_view value) {
  const std::size_t pair_bytes = range_pair_bytes(pair);
  known_.resize(known_.size() + pair_bytes);
  put_range_pair(known_.data() + known_.size() - pair_bytes, pair, value);
  size_bytes_ += pair_bytes;
}

void EncodedPairs::add_unread(const kv::PairHead& pair, kv::RecordId record) {
  unread_.push_back(record);
  gaps_.push_back({size_bytes_, range_pair_bytes(pair)});
  size_bytes_ += gaps_.back().size_bytes;
}

void EncodedPairs::read_from(std::shared_ptr<const kv::RecordSource> pin, kv::Caching caching) {
  pin_ = std::move(pin);
  caching_ = caching;
}

bool EncodedPairs::needs_backend() const { return has_unread() && !pin_->are_cached(unread()); }

void EncodedPairs::prepend(std::string_view fields) {
  known_.insert(0, fields);
  for (Gap& gap : gaps_) gap.offset_bytes += fields.size();
  size_bytes_ += fields.size();
}

void EncodedPairs::append(std::string_view fields) {
  known_ += fields;
  size_bytes_ += fields.size();
}

std::optional<std::string> EncodedPairs::read() && {
  if (!has_unread()) return std::move(known_);
  std::string out;
  out.reserve(size_bytes_);
  std::string_view known = known_;
  for (const Gap& gap : gaps_) {
    const std::size_t between_bytes = gap.offset_bytes - out.size();
    out.append(known.substr(0, between_bytes)).append(gap.size_bytes, '\0');
    known.remove_prefix(between_bytes);
  }
  out.append(known);
  const auto fill_gap = [this, &out](std::size_t i, std::string_view bytes) {
    const kv::RecordView record = kv::decode_own_record(bytes);
    const kv::PairHead head = kv::to_head(unread_[i], record);
    if (range_pair_bytes(head) != gaps_[i].size_bytes) {
      throw kv::StoreDamage("a record of the store is not the one that its index names");
    }
    put_range_pair(out.data() + gaps_[i].offset_bytes, head, record.value);
  };
  try {
    if (!pin_->read({unread_.data(), unread_.size()}, caching_, fill_gap)) return std::nullopt;
  } catch (const kv::StoreDamage& damage) {
    pin_->note_damage(damage.sentence());
    throw;
  }
  pin_.reset();
  return out;
}

}  // namespace whitewater::api
