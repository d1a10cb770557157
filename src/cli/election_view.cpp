#include "cli/election_view.hpp"

namespace whitewater::cli {
namespace {

etcdserverpb::RangeResponse shown_holder(const auto& answer, const mvccpb::KeyValue& kv) {
  etcdserverpb::RangeResponse shown;
  if (answer.has_header()) *shown.mutable_header() = answer.header();
  *shown.add_kvs() = kv;
  return shown;
}

}  // namespace

ElectionView::Holders ElectionView::on_range(const etcdserverpb::RangeResponse& answer) {
  candidates_.clear();
  for (const mvccpb::KeyValue& kv : answer.kvs()) candidates_[kv.create_revision()] = kv;
  if (candidates_.empty()) return {};
  return {shown_holder(answer, candidates_.begin()->second)};
}

ElectionView::Holders ElectionView::on_watch(const etcdserverpb::WatchResponse& response) {
  Holders shown;
  for (const mvccpb::Event& event : response.events()) {
    if (!event.has_kv()) continue;
    const std::int64_t holder = candidates_.empty() ? 0 : candidates_.begin()->first;
    std::int64_t changed = 0;
    if (event.type() == mvccpb::Event::DELETE) {
      std::erase_if(candidates_, [&](const auto& candidate) { return candidate.second.key() == event.kv().key(); });
    } else {
      changed = event.kv().create_revision();
      candidates_[changed] = event.kv();
    }
    if (candidates_.empty()) continue;
    const auto& [first, holding] = *candidates_.begin();
    if (first != holder || first == changed) shown.push_back(shown_holder(response, holding));
  }
  return shown;
}

}  // namespace whitewater::cli
