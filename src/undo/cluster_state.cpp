// The part of Cluster that reads the keys at a revision. It lists the key names first, and then reads only the values
// that are needed.
#include <algorithm>

#include "undo/cluster.hpp"

namespace whitewater::undo {
namespace {

// Pages of key names are large because etcd counts all remaining keys of the range for each page. Small pages would
// take quadratic time.
constexpr std::size_t names_per_page = 32'768;
constexpr std::size_t modest_answer_bytes = 2UL << 20;

// Adapts the number of keys per request, because the sizes of the keys and values are not known in advance.
class PageSize {
 public:
  PageSize(std::size_t first, std::size_t most) : keys_(first), most_(most) {}

  [[nodiscard]] std::size_t keys() const { return keys_; }
  void on_answer(const client::Message& answer) {
    if (answer.ByteSizeLong() < modest_answer_bytes) keys_ = std::min(keys_ * 2, most_);
  }
  // Halves the page size after a refusal. Returns false if a smaller page would not help.
  [[nodiscard]] bool shrink(const Refusal& refusal) {
    if (keys_ == 1 || !refusal.is_too_large()) return false;
    keys_ /= 2;
    if (refusal.is(api::Error::too_many_operations)) most_ = keys_;
    return true;
  }

 private:
  std::size_t keys_;
  std::size_t most_;
};

class ClusterState final : public State {
 public:
  ClusterState(Cluster& cluster, kv::Revision revision) : cluster_(cluster), revision_(revision) {}

  void list(const Selection& selection, const VisitKey& visit) const override {
    std::uint64_t seen = 0;
    for (const KeyRange& range : selection.ranges()) {
      list_range(range, [&](const mvccpb::KeyValue& pair) {
        if (selection.matches(pair.key())) visit(pair.key(), {pair.mod_revision(), 0});
        cluster_.observer().on_count("listing the cluster's keys", ++seen, 0);
      });
    }
  }

  void read(std::vector<Wanted> wanted, const Visit& visit) const override {
    PageSize size(8, txn_ops_default);
    for (std::size_t done = 0; done < wanted.size();) {
      const auto page = std::span(wanted).subspan(done, std::min(size.keys(), wanted.size() - done));
      try {
        size.on_answer(read_page(page, visit));
        cluster_.observer().on_count("reading the cluster's values", done += page.size(), wanted.size());
      } catch (const Refusal& refusal) {
        const bool is_denied = refusal.is(api::Error::permission_denied);
        if (is_denied && page.size() == 1) refuse_reading({std::string(page[0].key), std::string(page[0].key) + '\0'});
        if (is_denied) size = PageSize(1, 1);  // Retry one key at a time to find out which key is denied.
        if (!is_denied && !size.shrink(refusal)) throw;
      }
    }
  }

 private:
  void list_range(const KeyRange& range, const std::function<void(const mvccpb::KeyValue&)>& visit) const {
    etcdserverpb::RangeRequest request;
    set_range(request, range);
    request.set_revision(revision_);
    request.set_keys_only(true);
    PageSize size(names_per_page, names_per_page);
    for (bool has_more = true; has_more;) {
      request.set_limit(static_cast<std::int64_t>(size.keys()));
      try {
        const auto page = cluster_.ask<etcdserverpb::RangeResponse>(client::reading("/etcdserverpb.KV/Range"), request);
        for (const mvccpb::KeyValue& pair : page.kvs()) {
          if (pair.key() < request.key())
            throw base::FatalError(base::ExitCode::failure, "the answer's keys are out of order");
          visit(pair);
          request.set_key(pair.key() + '\0');
        }
        has_more = page.more() && !page.kvs().empty();
        size.on_answer(page);
      } catch (const Refusal& refusal) {
        if (refusal.is(api::Error::permission_denied)) refuse_reading(range);
        if (!size.shrink(refusal)) throw;
      }
    }
  }

  [[nodiscard]] etcdserverpb::TxnResponse read_page(std::span<const Wanted> page, const Visit& visit) const {
    etcdserverpb::TxnRequest request;
    for (const Wanted& one : page) {
      etcdserverpb::RangeRequest& range = *request.add_success()->mutable_request_range();
      range.set_key(std::string(one.key));
      range.set_revision(revision_);
    }
    auto answer = cluster_.ask<etcdserverpb::TxnResponse>(client::reading("/etcdserverpb.KV/Txn"), request);
    if (std::cmp_not_equal(answer.responses_size(), page.size()))
      throw base::FatalError(base::ExitCode::failure, "the answer has not one part for each key");
    for (std::size_t i = 0; i < page.size(); ++i) {
      for (const mvccpb::KeyValue& pair : answer.responses(static_cast<int>(i)).response_range().kvs()) {
        visit(page[i].tag, {pair.mod_revision(), 0},
              {false, pair.key(), pair.create_revision(), pair.version(), pair.lease(), pair.value()});
      }
    }
    return answer;
  }

  Cluster& cluster_;
  kv::Revision revision_;
};

}  // namespace

std::unique_ptr<State> Cluster::state_at(kv::Revision revision) {
  return std::make_unique<ClusterState>(*this, revision);
}

}  // namespace whitewater::undo
