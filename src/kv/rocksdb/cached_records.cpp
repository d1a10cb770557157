#include "kv/rocksdb/cached_records.hpp"

#include <algorithm>
#include <boost/container/static_vector.hpp>
#include <mutex>
#include <vector>

namespace whitewater::kv {
namespace {

// Looked up under one lock.
constexpr std::size_t lookups_max = 64;

}  // namespace

bool CachedRecords::read(std::span<const RecordId> ids, Caching caching, const Visit& visit) const {
  if (caching == Caching::bypass) return read_backend(ids, visit);
  std::vector<RecordId> missing;
  std::vector<std::size_t> positions;
  for (std::size_t begin = 0; begin < ids.size(); begin += lookups_max) {
    boost::container::static_vector<base::SharedBytes, lookups_max> found(std::min(lookups_max, ids.size() - begin));
    cache_.find(ids.subspan(begin, found.size()), {found.data(), found.size()});
    for (std::size_t i = 0; i < found.size(); ++i) {
      if (found[i].empty()) {
        missing.push_back(ids[begin + i]);
        positions.push_back(begin + i);
      } else {
        visit(begin + i, found[i].view());
      }
    }
  }
  return missing.empty() || read_backend(missing, [&](std::size_t i, std::string_view bytes) {
           visit(positions[i], bytes);  // first, because it throws for a damaged record
           if (caching == Caching::fill) cache_.add(missing[i], bytes);
         });
}

bool CachedRecords::read_backend(std::span<const RecordId> ids, const Visit& visit) const {
  const std::shared_lock lock(closing_);
  if (backend_ != nullptr) backend_->read(ids, visit);
  return backend_ != nullptr;
}

void CachedRecords::note_damage(const std::string& sentence) const {
  const std::shared_lock lock(closing_);
  if (backend_ != nullptr) backend_->note_damage(sentence);
}

void CachedRecords::close() {
  const std::unique_lock lock(closing_);
  backend_ = nullptr;
}

}  // namespace whitewater::kv
