#include "cli/campaign_fsm.hpp"

#include <charconv>
#include <utility>

#include "client/messages.hpp"

namespace whitewater::cli {
namespace {

// Formats a lease id as etcd's clients do in lock keys: in hexadecimal, without leading zeros.
std::string short_hex(std::int64_t lease) {
  char text[16];
  const auto end = std::to_chars(text, text + sizeof text, static_cast<std::uint64_t>(lease), 16).ptr;
  return {text, end};
}

CampaignFsm::Step ask_range(const etcdserverpb::RangeRequest& range) {
  return {CampaignFsm::Next::ask, request_of(client::reading("/etcdserverpb.KV/Range"), range)};
}

}  // namespace

CampaignFsm::CampaignFsm(const std::string& name, std::int64_t lease, std::string value)
    : prefix_(name + "/"), key_(prefix_ + short_hex(lease)), lease_(lease), value_(std::move(value)) {}

// The first request creates this client's key only if it does not exist, so it is safe to retry after a lost response.
CampaignFsm::Step CampaignFsm::begin() const {
  etcdserverpb::TxnRequest txn;
  etcdserverpb::Compare& is_new = *txn.add_compare();
  is_new.set_target(etcdserverpb::Compare::CREATE);
  is_new.set_key(key_);
  is_new.set_create_revision(0);
  etcdserverpb::PutRequest& put = *txn.add_success()->mutable_request_put();
  put.set_key(key_);
  put.set_value(value_);
  put.set_lease(lease_);
  txn.add_failure()->mutable_request_range()->set_key(key_);
  return {Next::ask, request_of(client::reading("/etcdserverpb.KV/Txn"), txn)};
}

std::optional<CampaignFsm::Step> CampaignFsm::on_answer(std::string_view body) {
  if (phase_ == Phase::entering) {
    const auto txn = client::message_in<etcdserverpb::TxnResponse>(body);
    return txn ? std::optional(on_entered(*txn)) : std::nullopt;
  }
  auto range = client::message_in<etcdserverpb::RangeResponse>(body);
  return range ? std::optional(on_range(std::move(*range))) : std::nullopt;
}

CampaignFsm::Step CampaignFsm::on_entered(const etcdserverpb::TxnResponse& txn) {
  own_revision_ = txn.header().revision();
  if (!txn.succeeded()) {
    if (txn.responses().empty() || txn.responses(0).response_range().kvs().empty()) return {Next::lost};
    own_revision_ = txn.responses(0).response_range().kvs(0).create_revision();
  }
  return look();
}

CampaignFsm::Step CampaignFsm::on_range(etcdserverpb::RangeResponse range) {
  const std::int64_t revision = range.header().revision();
  if (phase_ == Phase::checking) {
    if (range.kvs().empty()) return {Next::lost};
    return {Next::held, {}, {}, has_waited_ ? revision : own_revision_, std::move(range)};
  }
  if (!range.kvs().empty()) {
    has_waited_ = true;
    return {Next::wait_for_rival, {}, range.kvs(0).key(), revision};
  }
  phase_ = Phase::checking;
  etcdserverpb::RangeRequest own;
  own.set_key(key_);
  return ask_range(own);
}

CampaignFsm::Step CampaignFsm::on_rival_gone() { return look(); }

// Requests the newest key that is older than this client's key. Each client waits only for its direct predecessor in
// the queue, so releasing the lock wakes one client instead of all.
CampaignFsm::Step CampaignFsm::look() {
  phase_ = Phase::looking;
  etcdserverpb::RangeRequest before;
  before.set_key(prefix_);
  before.set_range_end(client::prefix_range_end(prefix_));
  before.set_limit(1);
  before.set_sort_order(etcdserverpb::RangeRequest::DESCEND);
  before.set_sort_target(etcdserverpb::RangeRequest::CREATE);
  before.set_max_create_revision(own_revision_ - 1);
  return ask_range(before);
}

}  // namespace whitewater::cli
