// The workload of Kubernetes' API server: it changes a random key if that is still at the revision it knows, and else
// reads the key. Like the API server it first lists the keys to learn their revisions. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include "load/key_space.hpp"
#include "load/workload.hpp"

namespace whitewater::bench {

// Reads the prefix page by page, keys only.
class RevisionListing final : public Workload {
 public:
  explicit RevisionListing(const LoadOptions& options);

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Range"}; }
  std::uint64_t ask(std::string& body) override;
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) override;
  void on_error(std::uint64_t /*ticket*/, std::string_view /*error*/) override { is_asked_ = false; }
  [[nodiscard]] bool can_ask() const override { return !is_asked_ && !is_done_; }
  [[nodiscard]] bool is_finite() const override { return true; }
  [[nodiscard]] bool is_done() const override { return is_done_; }

  // The mod_revision of each key by its index, 0 for one that does not exist.
  [[nodiscard]] std::vector<std::int64_t> take_revisions() { return std::move(revisions_); }

 private:
  KeySpace keys_;
  std::string next_;
  std::string end_;
  std::vector<std::int64_t> revisions_;
  bool is_asked_ = false;
  bool is_done_ = false;
};

// No two updates of one key are under way together, so that a comparison fails only through another writer or an
// update whose outcome was unknown. The ticket is the key's index.
class Updates final : public Workload {
 public:
  Updates(const LoadOptions& options, std::vector<std::int64_t> revisions, RandomValues values);

  [[nodiscard]] Method method() const override { return {"/etcdserverpb.KV/Txn"}; }
  std::uint64_t ask(std::string& body) override;
  Verdict on_acknowledged(std::uint64_t ticket, std::string_view body) override;
  void on_error(std::uint64_t ticket, std::string_view /*error*/) override { release(ticket); }
  [[nodiscard]] bool can_ask() const override { return !idle_.empty(); }

 private:
  void release(std::uint64_t index) { idle_.push_back(static_cast<std::uint32_t>(index)); }

  KeySpace keys_;
  base::Rng rng_;
  RandomValues values_;
  std::vector<std::int64_t> revisions_;
  std::vector<std::uint32_t> idle_;  // the keys without an update under way, in no order
};

}  // namespace whitewater::bench
