#include "cluster/attribute_exchange.hpp"

#include <algorithm>

#include "base/small_file.hpp"
#include "cluster/member_messages.hpp"
#include "runtime/whole_file.hpp"

namespace whitewater::cluster {
namespace {

constexpr const char* attributes_name = "attributes";
constexpr base::Duration swap_interval = base::milliseconds(100);
constexpr base::Duration settle_poll_interval = base::milliseconds(10);
constexpr base::Duration settle_limit = base::seconds(1);
constexpr base::Duration publishing_time = base::seconds(10);
constexpr base::Duration pause_after_failure = base::milliseconds(500);

}  // namespace

std::vector<MemberAttributes> stored_attributes(const runtime::Identity& identity) {
  const std::string path = identity.directory().path() + "/" + attributes_name;
  return decode_attributes_file(identity.cluster(), runtime::read_whole(path, attributes_bytes_max));
}

base::NodeId stored_id(const std::string& data_dir, base::ClusterId cluster, std::string_view name) {
  const auto rows =
      decode_attributes_file(cluster, runtime::read_whole(data_dir + "/" + attributes_name, attributes_bytes_max));
  const auto row = std::ranges::find(rows, name, &MemberAttributes::name);
  return row == rows.end() ? base::NodeId{} : row->id;
}

AttributeExchange::AttributeExchange(net::Executor executor, const MemberAttributes& own,
                                     const runtime::Identity& identity, runtime::ReplicaLoop& replica,
                                     runtime::Peers& peers, rpc::Client& rpc)
    : identity_(identity),
      replica_(replica),
      peers_(peers),
      rpc_(rpc),
      table_(own, stored_attributes(identity)),
      has_changed_(executor),
      tasks_(executor) {
  merge({});
}

net::Awaitable<void> AttributeExchange::run() {
  tasks_.spawn(look());
  tasks_.spawn(keep_stored());
  co_await tasks_.join();
}

net::Awaitable<void> AttributeExchange::look() {
  while (true) {
    const core::Configuration& configuration = replica_.node().configuration();
    std::erase_if(partners_,
                  [&](const auto& one) { return !one.second.is_busy && !configuration.contains(one.first); });
    std::erase_if(publishing_, [](const auto& one) { return one.second < net::now(); });
    for (const core::Member& member : configuration.members()) {
      const auto stamp = due_with(member.id);
      if (stamp && !std::exchange(partners_[member.id].is_busy, true)) tasks_.spawn(swap_with(member, *stamp));
    }
    co_await net::sleep_aligned(swap_interval);
  }
}

std::optional<AttributeExchange::Stamp> AttributeExchange::due_with(base::NodeId member) const {
  if (peers_.version_of(member) < rpc::attributes.protocol) return std::nullopt;
  const Stamp stamp{peers_.link_to(member)->connected_at(), generation_};
  const auto partner = partners_.find(member);
  if (partner != partners_.end() && partner->second.swapped == stamp) return std::nullopt;
  return stamp;
}

net::Awaitable<void> AttributeExchange::swap_with(core::Member member, Stamp stamp) {
  const auto told = co_await rpc_.call(rpc::attributes, member, message()) & decode_attributes;
  partners_[member.id].is_silent = !told;
  if (told) {
    merge(*told);
    partners_[member.id].swapped = stamp;
  } else {
    co_await net::sleep_for(pause_after_failure);
  }
  partners_[member.id].is_busy = false;
}

// Encodes the table of member names and URLs for a peer, leaving out former members. A table has a size limit, so it
// drops former members when it is full. If their rows were sent, two peers could endlessly restore the rows that the
// other has just dropped.
std::string AttributeExchange::message() const {
  const core::Configuration& configuration = replica_.node().configuration();
  std::vector<MemberAttributes> rows = table_.all();
  std::erase_if(rows, [&](const MemberAttributes& row) {
    return row.id != identity_.node() && !configuration.contains(row.id) && !publishing_.contains(row.id);
  });
  return encode_attributes(rows);
}

net::Awaitable<std::string> AttributeExchange::answer(rpc::Request request) {
  const auto told = decode_attributes(request.bytes);
  // Accept member names and URLs from any peer that has had a link to this member. Do not require the peer to be in the
  // Raft configuration, because a new member's configuration does not list the other members yet.
  if (!told || peers_.last_version_of(request.from) == 0) co_return std::string();
  co_await merge_durably(*told);
  co_return message();
}

net::Awaitable<void> AttributeExchange::publish(MemberAttributes row) {
  publishing_[row.id] = net::now() + publishing_time;
  std::vector<MemberAttributes> rows{std::move(row)};
  co_await merge_durably(std::move(rows));
  // MemberAdd and MemberUpdate should return only after the peers know the member's new name and URLs. settle() waits
  // for that, but skips any peer whose last exchange failed, as is usual while a peer starts. Clear those failures, so
  // that each peer gets one more attempt.
  for (auto& [id, partner] : partners_) partner.is_silent = false;
  co_await settle();
}

net::Awaitable<void> AttributeExchange::settle() {
  const base::Instant give_up = net::now() + settle_limit;
  while (!is_settled() && net::now() < give_up) co_await net::sleep_for(settle_poll_interval);
}

bool AttributeExchange::is_settled() const {
  return std::ranges::all_of(replica_.node().configuration().members(), [&](const core::Member& member) {
    const auto partner = partners_.find(member.id);
    return !due_with(member.id) || (partner != partners_.end() && partner->second.is_silent);
  });
}

void AttributeExchange::merge(const std::vector<MemberAttributes>& told) {
  if (!table_.merge(told, replica_.node().configuration())) return;
  ++generation_;
  has_changed_.notify();
}

net::Awaitable<void> AttributeExchange::merge_durably(std::vector<MemberAttributes> told) {
  const std::uint64_t before = generation_;
  merge(told);
  const std::uint64_t merged = generation_;
  const base::Instant give_up = net::now() + settle_limit;
  while (merged != before && stored_generation_ < merged && net::now() < give_up) {
    co_await net::sleep_for(settle_poll_interval);
  }
}

std::vector<runtime::SmallFile> AttributeExchange::files() const {
  if (stored_bytes_.empty()) return {};
  return {{attributes_name, stored_bytes_}};
}

// Writes the members' names and URLs to disk after each change. The write runs on a worker thread, so that a stalled
// disk cannot block the replica's thread, which must keep renewing leases. A failed write, as on a full volume, is not
// fatal, because the other members hold the same data.
net::Awaitable<void> AttributeExchange::keep_stored() {
  while (true) {
    while (stored_generation_ == generation_) co_await has_changed_.wait();
    const std::uint64_t generation = generation_;
    const std::string directory = identity_.directory().path();
    std::string bytes = encode_attributes_file(identity_.cluster(), table_.all());
    stored_bytes_.clear();
    if (co_await writer_.run([&] { return base::replace_file(directory, attributes_name, bytes) == 0; })) {
      stored_bytes_ = std::move(bytes);
      stored_generation_ = generation;
    } else {
      co_await net::sleep_for(pause_after_failure);
    }
  }
}

}  // namespace whitewater::cluster
