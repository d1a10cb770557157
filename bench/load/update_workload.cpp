#include "load/update_workload.hpp"

#include <numeric>
#include <utility>

#include "base/assert.hpp"
#include "load/requests.hpp"

namespace whitewater::bench {
namespace {

constexpr std::uint64_t listing_page_keys = 2000;

}  // namespace

RevisionListing::RevisionListing(const LoadOptions& options)
    : keys_(options),
      next_(begin_of_prefix(options.key_prefix)),
      end_(end_of_prefix(options.key_prefix)),
      revisions_(options.keys) {}

std::uint64_t RevisionListing::ask(std::string& body) {
  WW_ASSERT(can_ask());
  is_asked_ = true;
  append_range(body, {.key = next_, .end = end_, .limit = listing_page_keys, .is_keys_only = true});
  return 0;
}

Verdict RevisionListing::on_acknowledged(std::uint64_t /*ticket*/, std::string_view body) {
  is_asked_ = false;
  std::string_view last_key;
  bool has_more = false;
  while (const auto field = base::take_field(body)) {
    if (field->number == wire::range_more) has_more = field->integer != 0;
    if (field->number != wire::range_pairs) continue;
    last_key = field_in(field->bytes, wire::pair_key).bytes;
    if (const auto index = keys_.index_of(last_key)) {
      revisions_[*index] = integer_in(field->bytes, wire::pair_mod_revision);
    }
  }
  is_done_ = !has_more || last_key.empty();
  next_.assign(last_key).push_back('\0');
  return {};
}

Updates::Updates(const LoadOptions& options, std::vector<std::int64_t> revisions, RandomValues values)
    : keys_(options),
      rng_(options.seed),
      values_(std::move(values)),
      revisions_(std::move(revisions)),
      idle_(options.keys) {
  WW_ASSERT(revisions_.size() == options.keys);
  std::iota(idle_.begin(), idle_.end(), 0U);
}

std::uint64_t Updates::ask(std::string& body) {
  WW_ASSERT(can_ask());
  const std::uint32_t index = std::exchange(idle_[rng_.in_range(0, idle_.size() - 1)], idle_.back());
  idle_.pop_back();
  append_update(body, keys_.name_of(index), revisions_[index], values_.draw());
  return index;
}

Verdict Updates::on_acknowledged(std::uint64_t ticket, std::string_view body) {
  release(ticket);
  if (integer_in(body, wire::txn_succeeded) != 0) {
    revisions_[ticket] = revision_in(Protocol::grpc, body);
    return {.written_revision = revisions_[ticket]};
  }
  const std::string_view range = field_in(field_in(body, wire::txn_responses).bytes, wire::response_range).bytes;
  revisions_[ticket] = integer_in(field_in(range, wire::range_pairs).bytes, wire::pair_mod_revision);
  return {.is_missed = true};
}

}  // namespace whitewater::bench
