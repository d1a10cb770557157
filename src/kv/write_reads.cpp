#include "kv/write_reads.hpp"

namespace whitewater::kv {
namespace {

constexpr std::int64_t small_limit_max = 1'000'000;

void add_read(ReadExtent& extent, std::string_view range_end, std::int64_t limit) {
  ++extent.reads;
  if (range_end.empty()) limit = 1;
  if (limit > 0 && limit <= small_limit_max) {
    extent.pairs_max += static_cast<std::uint64_t>(limit);
  } else {
    extent.is_open_ended = true;
  }
}

// Adds the reads that `write` performs to `extent`. `Write` is either Command or the variant type of RequestOp::op.
template <class Write>
void add_extent(const Write& write, ReadExtent& extent) {
  const auto* put = std::get_if<PutRequest>(&write);
  const auto* erase = std::get_if<DeleteRangeRequest>(&write);
  const auto* txn = std::get_if<TxnRequest>(&write);
  if (put != nullptr && (put->prev_kv || put->ignore_value)) add_read(extent, {}, 1);
  if (erase != nullptr && erase->prev_kv) add_read(extent, erase->range_end, 0);
  if (txn == nullptr) return;
  for (const auto* branch : {&txn->success, &txn->failure}) {
    for (const RequestOp& operation : *branch) {
      const auto* range = std::get_if<RangeRequest>(&operation.op);
      if (range != nullptr && !range->count_only) add_read(extent, range->range_end, range->limit);
      add_extent(operation.op, extent);
    }
  }
}

std::vector<RequestOp> reads_of_branch(const std::vector<RequestOp>& branch);

template <class Write>
void add_reads(const Write& write, std::vector<RequestOp>& reads) {
  const auto* put = std::get_if<PutRequest>(&write);
  const auto* erase = std::get_if<DeleteRangeRequest>(&write);
  const auto* txn = std::get_if<TxnRequest>(&write);
  if (put != nullptr && (put->prev_kv || put->ignore_value)) reads.push_back({RangeRequest{put->key, {}}});
  if (erase != nullptr && erase->prev_kv) reads.push_back({RangeRequest{erase->key, erase->range_end}});
  if (txn == nullptr) return;
  reads.push_back({TxnRequest{txn->compare, reads_of_branch(txn->success), reads_of_branch(txn->failure)}});
}

std::vector<RequestOp> reads_of_branch(const std::vector<RequestOp>& branch) {
  std::vector<RequestOp> reads;
  for (const RequestOp& operation : branch) {
    if (std::holds_alternative<RangeRequest>(operation.op)) reads.push_back(operation);
    add_reads(operation.op, reads);
  }
  return reads;
}

}  // namespace

ReadExtent extent_of_reads(const Command& write) {
  ReadExtent extent;
  add_extent(write, extent);
  return extent;
}

TxnRequest reads_of(const Command& write) {
  TxnRequest reads;
  add_reads(write, reads.success);
  return reads;
}

}  // namespace whitewater::kv
