#include "kv/backend.hpp"

#include "kv/piece_builder.hpp"

namespace whitewater::kv {
namespace {

class UncachedRecords final : public RecordSource {
 public:
  explicit UncachedRecords(const Backend& backend) : backend_(backend) {}

  [[nodiscard]] bool read(std::span<const RecordId> ids, Caching /*caching*/, const Visit& visit) const override {
    backend_.read(ids, visit);
    return true;
  }
  void note_damage(const std::string& sentence) const override { backend_.note_damage(sentence); }

 private:
  const Backend& backend_;
};

}  // namespace

void Backend::read_present(std::span<const RecordId> ids, const RecordSource::Visit& visit) const {
  for (std::size_t i = 0; i < ids.size(); ++i) {
    for_each_after(name_before(ids[i]), [&](RecordId id, std::string_view bytes) {
      if (id == ids[i]) visit(i, bytes);
      return false;
    });
  }
}

std::shared_ptr<const RecordSource> Backend::records() const { return std::make_shared<UncachedRecords>(*this); }

std::function<FilesCheck()> Backend::files_check() const {
  return [] { return FilesCheck(); };
}

}  // namespace whitewater::kv
