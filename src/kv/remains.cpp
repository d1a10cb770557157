#include "kv/remains.hpp"

#include <utility>

#include "base/codec.hpp"
#include "kv/damage.hpp"
#include "kv/piece_builder.hpp"

namespace whitewater::kv {
namespace {

class WholeRemains final : public Remains {
 public:
  explicit WholeRemains(std::unique_ptr<BackendView> view) : view_(std::move(view)), meta_(view_->meta()) {}

  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  [[nodiscard]] RecordPiece read(RecordId after, RecordId upto, std::size_t bytes_max) const override {
    PieceBuilder piece(meta_, after, upto, bytes_max);
    view_->for_each_after(after, [&](RecordId id, std::string_view bytes) { return piece.add(id, bytes); });
    if (piece.problem() != nullptr) {
      const std::string sentence = std::string("the store is damaged: it holds ") + piece.problem();
      view_->note_damage(sentence);
      throw StoreDamage(sentence);
    }
    if (!piece.has_ended()) piece.skip_to(upto);
    return piece.take();
  }

 private:
  std::unique_ptr<BackendView> view_;
  StoreMeta meta_;
};

}  // namespace

void append_record(std::string& records, RecordId id, std::string_view bytes) {
  base::ByteWriter writer(records);
  writer.u64(static_cast<std::uint64_t>(id.main));
  writer.u32(id.sub);
  writer.blob(bytes);
}

bool for_each_record(std::string_view records, const std::function<void(RecordId, std::string_view)>& visit) {
  base::ByteReader reader(records);
  while (!reader.at_end()) {
    const auto main = static_cast<Revision>(reader.u64());
    const RecordId id{main, reader.u32()};
    const std::string_view bytes = reader.blob(record_bytes_max);
    if (!reader.ok()) return false;
    visit(id, bytes);
  }
  return true;
}

std::unique_ptr<Remains> remains_of(std::unique_ptr<BackendView> view) {
  return std::make_unique<WholeRemains>(std::move(view));
}

}  // namespace whitewater::kv
