#include "backup/restore_receiver.hpp"

#include "base/codec.hpp"
#include "kv/store.hpp"

namespace whitewater::backup {

RestoreReceiver::State RestoreReceiver::step() {
  while (!has_ended_) {
    base::ByteReader reader(pending_);
    const auto kind = static_cast<RestoreFrame>(reader.u8());
    const std::uint32_t size_bytes = reader.u32();
    if (size_bytes > kv::snapshot_chunk_bytes_max) return State::refused;
    const std::string_view bytes = reader.bytes(size_bytes);
    if (!reader.ok()) return State::wants_bytes;
    const auto taken = take_frame(kind, bytes);
    if (!taken) return taken.error() == base::Errc::too_many_requests ? State::busy : State::refused;
    pending_.erase(0, pending_.size() - reader.remaining_bytes());
  }
  if (!pending_.empty()) return State::refused;
  return writer_->is_durable() ? State::done : State::busy;
}

base::Result<void> RestoreReceiver::take_frame(RestoreFrame kind, std::string_view bytes) {
  if (kind == RestoreFrame::header && !writer_) {
    auto header = kv::decode_snapshot_header(bytes);
    if (!header) return header.error();
    const bool is_restored =
        header->meta.applied == base::Index(1) && !origin_of(header->meta.configuration.view()).empty();
    if (!is_restored) return base::Errc::malformed;
    writer_ = std::make_unique<kv::SnapshotWriter>(std::move(backend_), std::move(*header));
    return {};
  }
  if (kind == RestoreFrame::chunk && writer_) return writer_->add_chunk(bytes);
  base::ByteReader reader(bytes);
  const kv::SnapshotTotal total{reader.u64(), reader.u32()};
  if (kind != RestoreFrame::total || !writer_ || !reader.at_end()) return base::Errc::malformed;
  const auto begun = writer_->begin_finish(total);
  has_ended_ = begun.has_value();
  return begun;
}

}  // namespace whitewater::backup
