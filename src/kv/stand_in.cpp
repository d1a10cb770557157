#include "kv/stand_in.hpp"

#include <string>
#include <utility>

#include "base/assert.hpp"
#include "kv/damage.hpp"
#include "kv/remains.hpp"

namespace whitewater::kv {
namespace {

using VisitWhile = std::function<bool(RecordId, std::string_view)>;

// A member whose store fails to open runs with an empty placeholder store, and this class is the view of that
// placeholder. Reading records throws StoreDamage. If the read succeeded, a backup or another member would mistake the
// empty store for valid data.
class StandInView final : public BackendView {
 public:
  explicit StandInView(StoreMeta meta) : meta_(std::move(meta)) {}
  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  void for_each_after(RecordId /*after*/, const VisitWhile& /*visit*/) const override {
    throw StoreDamage("this member's store does not open");
  }

 private:
  StoreMeta meta_;
};

class StandInBackend final : public Backend {
 public:
  explicit StandInBackend(StoreMeta meta) : meta_(std::move(meta)) {}

  [[nodiscard]] StoreMeta meta() const override { return meta_; }
  [[nodiscard]] bool is_empty() const override { return false; }
  [[nodiscard]] std::unique_ptr<BackendView> open_view() const override { return std::make_unique<StandInView>(meta_); }
  [[nodiscard]] std::unique_ptr<Remains> open_remains() override { return nullptr; }
  void for_each(const std::function<void(RecordId, std::string_view)>& /*visit*/) const override {}
  void for_each_after(RecordId /*after*/, const VisitWhile& /*visit*/) const override {}
  void read(std::span<const RecordId> ids, const RecordSource::Visit& /*visit*/) const override {
    WW_ASSERT(ids.empty());
  }
  [[nodiscard]] bool write(const WriteGroup& /*group*/, WriteMode /*mode*/) override { return false; }
  [[nodiscard]] std::unique_ptr<BulkWrite> begin_bulk(std::vector<RecordId> /*erases*/,
                                                      const StoreMeta& /*meta*/) override {
    return nullptr;
  }
  [[nodiscard]] bool write_without_meta(std::span<const RecordWrite> /*puts*/, WriteMode /*mode*/) override {
    return false;
  }
  bool flush_async() override { return false; }
  void flush() override {}
  [[nodiscard]] Index flushed_index() const override { return {}; }
  [[nodiscard]] std::uint64_t size_bytes() const override { return 0; }
  [[nodiscard]] std::optional<BackendFailure> failure() const override { return failure_; }
  void note_damage(const std::string& sentence) const override {
    if (!failure_) failure_ = {sentence, true};
  }

 private:
  StoreMeta meta_;
  mutable std::optional<BackendFailure> failure_;
};

}  // namespace

std::unique_ptr<Store> make_stand_in(Index applied, std::string_view configuration) {
  WW_ASSERT(configuration.size() <= configuration_bytes_max);
  StoreMeta meta;
  meta.applied = applied;
  meta.configuration = base::SharedBytes(std::string(configuration));
  return std::make_unique<Store>(std::make_unique<StandInBackend>(std::move(meta)));
}

}  // namespace whitewater::kv
