#include "service/kv/encoded_pairs.hpp"

#include "api/message_size.hpp"
#include "api/response.hpp"
#include "net/reactor.hpp"

namespace whitewater::service {

EncodedPairs::EncodedPairs(std::span<const kv::KeyValue> pairs) {
  for (const kv::KeyValue& pair : pairs) add_known(kv::head_of(pair), pair.value);
}

void EncodedPairs::add(const kv::Store& store, std::span<const kv::LocatedPair> pairs, kv::Caching caching) {
  records_ = store.persisted_records();
  caching_ = caching;
  for (const auto& [head, record] : pairs) {
    if (head.value_bytes == 0) {
      add_known(head, {});
    } else if (const auto bytes = store.unpersisted_record(record)) {
      add_known(head, kv::decode_own_record(*bytes).value);
    } else {
      unread_.push_back(record);
      unread_spans_.push_back({size_bytes_, api::range_pair_bytes(head)});
      size_bytes_ += unread_spans_.back().size_bytes;
    }
  }
}

void EncodedPairs::add_known(const kv::PairHead& pair, std::string_view value) {
  const std::size_t pair_bytes = api::range_pair_bytes(pair);
  known_.resize(known_.size() + pair_bytes);
  api::put_range_pair(known_.data() + known_.size() - pair_bytes, pair, value);
  const bool follows_known =
      !known_spans_.empty() && known_spans_.back().offset_bytes + known_spans_.back().size_bytes == size_bytes_;
  if (!follows_known) known_spans_.push_back({size_bytes_, 0});
  known_spans_.back().size_bytes += pair_bytes;
  size_bytes_ += pair_bytes;
}

void EncodedPairs::append_to(std::string& out) const {
  out.resize(out.size() + size_bytes_);
  char* const begin = out.data() + out.size() - size_bytes_;
  std::size_t copied_bytes = 0;
  for (const Span& span : known_spans_) {
    copied_bytes += known_.copy(begin + span.offset_bytes, span.size_bytes, copied_bytes);
  }
  if (unread_.empty()) return;
  const bool is_open = records_->read(unread_, caching_, [&](std::size_t i, std::string_view bytes) {
    const kv::RecordView record = kv::decode_own_record(bytes);
    const kv::PairHead head = kv::to_head(unread_[i], record);
    if (api::range_pair_bytes(head) != unread_spans_[i].size_bytes) {
      throw base::FatalError(base::ExitCode::corrupt, "a record of the store is not the one that its index names");
    }
    api::put_range_pair(begin + unread_spans_[i].offset_bytes, head, record.value);
  });
  if (!is_open) net::throw_cancelled();
}

}  // namespace whitewater::service
