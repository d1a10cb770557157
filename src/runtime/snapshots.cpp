#include "runtime/snapshots.hpp"

#include <algorithm>
#include <boost/asio/post.hpp>
#include <exception>
#include <iterator>

#include "base/backoff.hpp"
#include "base/codec.hpp"
#include "replica/snapshot_pace.hpp"

namespace whitewater::runtime {
namespace {

constexpr base::Duration retry_min = base::milliseconds(400);
constexpr base::Duration retry_max = base::seconds(10);
// A chunk that a busy disk refuses is offered again after busy_pause, for up to busy_limit.
constexpr base::Duration busy_pause = base::milliseconds(5);
constexpr base::Duration busy_limit = base::seconds(60);
constexpr base::Duration catch_up_look_interval = base::milliseconds(20);
constexpr base::Duration forget_interval = base::seconds(1);
// How long an interrupted transfer is kept. A sender that still runs comes back within seconds.
constexpr base::Duration interrupted_keep = base::seconds(300);

// A transfer goes on after the record with this id.
std::string encode_position(kv::RecordId id) {
  if (id == kv::RecordId{}) return {};  // nothing has arrived yet; no record has that name
  const auto name = kv::encode_name(id);
  return {name.data(), name.size()};
}

base::Result<kv::RecordId> decode_position(std::string_view bytes) {
  if (bytes.empty()) return kv::RecordId{};
  if (bytes.size() != kv::record_name_bytes) return base::make_error_code(base::Errc::malformed);
  return kv::decode_name(bytes);
}

// The trailer: how many records there are, and their checksum.
std::string encode_total(const kv::SnapshotTotal& total) {
  std::string bytes;
  base::ByteWriter writer(bytes);
  writer.u64(total.record_count);
  writer.u32(total.checksum);
  return bytes;
}

base::Result<kv::SnapshotTotal> decode_total(std::string_view bytes) {
  base::ByteReader reader(bytes);
  kv::SnapshotTotal total;
  total.record_count = reader.u64();
  total.checksum = reader.u32();
  if (!reader.ok() || !reader.at_end()) return base::make_error_code(base::Errc::malformed);
  return total;
}

class ReaderSource final : public net::SnapshotSource {
 public:
  ReaderSource(kv::SnapshotReader& reader, StoreProof& proof, std::function<void()> on_accepted,
               std::function<bool()> is_late)
      : reader_(reader), proof_(proof), on_accepted_(std::move(on_accepted)), is_late_(std::move(is_late)) {}

  base::Result<void> seek(std::string_view resume_position) override {
    on_accepted_();
    const auto position = decode_position(resume_position);
    if (!position) return position.error();
    if (reader_.seek(*position)) return {};
    // The receiver already holds records that this reader has not read: they came from another reader of the same
    // state. This one has to read every record for its total, so it begins anew. Its first chunk tells the receiver to
    // do the same.
    return reader_.seek(kv::RecordId{});
  }
  base::Result<std::string> next_chunk(std::size_t bytes_max) override {
    try {
      if (auto chunk = reader_.next_chunk(bytes_max)) return std::move(chunk->bytes);
    } catch (const kv::StoreDamage&) {
      return base::Errc::checksum_mismatch;  // the store has taken note of it
    }
    return std::string();
  }
  [[nodiscard]] bool is_urgent() const override { return is_late_(); }
  base::Result<std::string> trailer() override {
    // The receiver uses nothing before the end.
    const std::optional<bool> is_proven = proof_.is_proven();
    if (!is_proven) return base::Errc::change_in_progress;
    if (!*is_proven) return base::Errc::checksum_mismatch;
    const auto total = reader_.total();
    WW_ASSERT(total.has_value());
    return encode_total(*total);
  }

 private:
  kv::SnapshotReader& reader_;
  StoreProof& proof_;
  std::function<void()> on_accepted_;  // called when the receiver has accepted the offer
  std::function<bool()> is_late_;
};

// True when the receiver found the records themselves to be wrong. Any other error, as a lost connection, passes by
// itself.
bool is_content_refused(boost::system::error_code error) {
  return error == base::Errc::checksum_mismatch || error == base::Errc::malformed ||
         error == base::Errc::limit_exceeded;
}

std::uint64_t as_mib(std::uint64_t bytes) { return bytes >> 20; }

}  // namespace

// One snapshot and the attempts to send it. The reader stays open between them, so that each attempt goes on where the
// last one ended.
struct SnapshotSender::Attempt {
  std::unique_ptr<kv::SnapshotReader> reader;
  core::Term index_term;
  std::uint64_t log_written_bytes = 0;  // the log's count when the reader was opened
  std::uint64_t sent_bytes = 0;         // in the attempts that have ended
  [[nodiscard]] base::Index index() const { return reader->header().meta.applied; }
};

SnapshotSender::SnapshotSender(net::Executor executor, ReplicaLoop& member, Peers& peers, StoreProof& proof,
                               std::uint64_t rate_bytes_per_s, base::Rng rng, base::LogSink& sink,
                               SnapshotCounters& counters)
    : executor_(executor),
      member_(member),
      peers_(peers),
      proof_(proof),
      rate_bytes_per_s_(rate_bytes_per_s),
      rng_(rng),
      sink_(sink),
      counters_(counters),
      tasks_(executor) {}

net::Awaitable<void> SnapshotSender::run() {
  net::Event never(executor_);
  tasks_.spawn([](net::Event* event) -> net::Awaitable<void> { co_await event->wait(); }(&never));
  co_await tasks_.join();
}

void SnapshotSender::send(base::NodeId peer) {
  if (followers_.try_emplace(peer).second) tasks_.spawn(serve_until_caught_up(peer));
}

bool SnapshotSender::is_sending() const {
  return std::ranges::any_of(followers_, [](const auto& follower) { return follower.second.is_sent_to; });
}

std::vector<std::string> SnapshotSender::outrun_members() const {
  std::vector<std::string> names;
  for (const auto& [id, follower] : followers_) {
    const core::Member* member = member_.node().configuration().find(id);
    if (follower.is_outrun && member != nullptr) names.push_back(member->name);
  }
  return names;
}

// A follower has caught up once the log could release everything that the store has made durable.
bool SnapshotSender::is_catching_up(base::NodeId peer) const {
  const core::Node& node = member_.node();
  const auto progress = node.progress().find(peer);
  return progress != node.progress().end() && node.is_heard(peer) &&
         progress->second.match() < member_.store().durable_applied_index();
}

net::Awaitable<void> SnapshotSender::serve_until_caught_up(base::NodeId peer) {
  // Removes the peer from followers_, however this coroutine ends.
  struct Leave {
    SnapshotSender& sender;
    base::NodeId peer;
    ~Leave() {
      sender.followers_.erase(peer);
      sender.member_.set_serves_snapshots(!sender.followers_.empty());
    }
  } leave{*this, peer};
  member_.set_serves_snapshots(true);
  Follower& follower = followers_.at(peer);
  while (is_wanted(peer)) {
    follower.is_sent_to = true;
    co_await send_until_followed(peer, &follower);
    follower.is_sent_to = false;
    while (!is_wanted(peer) && is_catching_up(peer)) co_await net::sleep_for(catch_up_look_interval);
  }
}

bool SnapshotSender::is_wanted(base::NodeId peer) const {
  const auto progress = member_.node().progress().find(peer);
  return progress != member_.node().progress().end() && progress->second.state() == core::Progress::State::snapshot;
}

net::Awaitable<void> SnapshotSender::send_until_followed(base::NodeId peer, Follower* follower) {
  Attempt attempt;
  base::Backoff backoff(retry_min, retry_max, base::Rng(rng_.next()));
  while (is_wanted(peer)) {
    const auto outcome = co_await send_once(peer, follower, &attempt);
    if (outcome) {
      follower->has_had_snapshot = true;
      ++counters_.sent;
      backoff.reset();
      attempt = {};
      sink_.info("snapshot", "the follower has the snapshot",
                 {{"peer_id", base::to_hex(peer)}, {"index", outcome->value}});
      member_.on_snapshot_sent(peer, *outcome);
      continue;
    }
    ++counters_.failed;
    const std::string cause =
        proof_.is_proven() == false ? "this store is damaged, or differs from another" : outcome.error().message();
    sink_.warn("snapshot", "not sent: " + cause + "; trying again", {{"peer_id", base::to_hex(peer)}});
    // The follower already holds this state. The core then probes its log behind the snapshot.
    if (outcome.error() == base::Errc::not_needed) member_.on_snapshot_sent(peer, attempt.index());
    // Close the reader if nothing was sent: there is nothing to resume, and an open view keeps deleted records on the
    // disk.
    const bool is_untouched = attempt.reader && attempt.reader->position() == kv::RecordId{};
    if (is_untouched || is_content_refused(outcome.error())) attempt = {};
    co_await net::sleep_for(backoff.take_wait());
  }
}

// Marks the follower as unable to catch up if this is not its first snapshot. The mark waits until the follower accepts
// the offer, because the leader also keeps offering snapshots to a follower that is down, which is a different problem.
void SnapshotSender::on_offer_accepted(base::NodeId peer, Follower& follower) {
  if (!follower.has_had_snapshot || std::exchange(follower.is_outrun, true)) return;
  sink_.warn("snapshot",
             "the follower needs another snapshot, because the log has moved on faster than it could follow: see "
             "`whitewater doctor`",
             {{"peer_id", base::to_hex(peer)}});
}

net::Awaitable<base::Result<base::Index>> SnapshotSender::send_once(base::NodeId peer, Follower* follower,
                                                                    Attempt* attempt) {
  const core::Node& node = member_.node();
  const core::Member* member = node.configuration().find(peer);
  if (member == nullptr) co_return base::make_error_code(base::Errc::member_not_found);
  const std::string address = peers_.address_of(*member);
  // A snapshot is of no use any more once the log has released what follows it.
  if (attempt->reader && !node.log().term_at(attempt->index())) {
    attempt->reader.reset();
    // The reader was still open, so an earlier attempt has sent part of this snapshot. See send_until_followed().
    follower->has_had_snapshot = true;
  }
  if (!attempt->reader) {
    proof_.begin_proof();
    if (proof_.is_proven() == false) co_return base::Errc::checksum_mismatch;
    attempt->reader = member_.store().open_snapshot();
    const auto term = node.log().term_at(attempt->index());
    if (!term) {
      attempt->reader.reset();
      co_return base::make_error_code(base::Errc::change_in_progress);
    }
    attempt->index_term = *term;
    attempt->log_written_bytes = member_.log_written_bytes();
    attempt->sent_bytes = 0;
  }
  const base::Index index = attempt->index();
  // From here on the log keeps the entries that follow the snapshot.
  member_.on_snapshot_started(peer, index);
  const auto endpoints = co_await peers_.resolve(*member);
  if (!endpoints) co_return endpoints.error();
  net::SnapshotOffer offer;
  offer.term = node.term();
  offer.index = index;
  offer.index_term = attempt->index_term;
  offer.total_bytes = member_.store().record_bytes();
  offer.header = kv::encode_snapshot_header(attempt->reader->header());
  sink_.info("snapshot", "sending to " + address,
             {{"peer_id", base::to_hex(peer)}, {"index", index.value}, {"about_mib", as_mib(offer.total_bytes)}});
  net::SnapshotSendOptions options;
  options.rate_bytes_per_s = rate_bytes_per_s_;
  options.gate = peers_.gate();
  net::SnapshotProgress progress;
  const auto on_accepted = [&] { on_offer_accepted(peer, *follower); };
  ReaderSource source(*attempt->reader, proof_, on_accepted, [&, total_bytes = offer.total_bytes] {
    return replica::is_snapshot_late({.sent_bytes = attempt->sent_bytes + progress.sent_bytes,
                                      .total_bytes = total_bytes,
                                      .logged_bytes = member_.log_written_bytes() - attempt->log_written_bytes,
                                      .log_budget_bytes = member_.log_budget_bytes()});
  });
  auto result =
      co_await net::send_snapshot(*endpoints, net::make_hello(peers_.identity(), net::Channel::snapshot, peer),
                                  std::move(offer), &source, &progress, options);
  counters_.sent_bytes += progress.sent_bytes;
  attempt->sent_bytes += progress.sent_bytes;
  co_return result;
}

// What has arrived of the one snapshot that is on its way.
struct SnapshotInstaller::Incoming {
  net::SnapshotOffer offer;
  core::Configuration configuration;
  std::string folder;
  std::unique_ptr<kv::SnapshotWriter> writer;
  std::optional<base::Instant> interrupted_at;
};

SnapshotInstaller::SnapshotInstaller(StoreExchange& exchange, base::LogSink& sink, SnapshotCounters& counters)
    : exchange_(exchange), sink_(sink), counters_(counters) {}

SnapshotInstaller::~SnapshotInstaller() = default;

net::Awaitable<base::Result<std::string>> SnapshotInstaller::on_offer(net::PeerInfo from, net::SnapshotOffer offer) {
  const ReplicaLoop* member = exchange_.member();
  if (member == nullptr) co_return base::make_error_code(base::Errc::stopped);
  const core::Node& node = member->node();
  // While this member's log diverges from a peer's, it may hold the only copy of some writes. It then accepts a snapshot only
  // from the leader that it follows, and never from a peer whose log diverges.
  const bool is_of_other_history = node.is_forked(from.node) || (node.has_forks() && node.leader() != from.node);
  if (offer.term < node.term() || node.role() == core::Role::leader || offer.index_term > offer.term ||
      is_of_other_history) {
    co_return base::make_error_code(base::Errc::not_leader);
  }
  if (!node.needs_snapshot(offer.index, offer.index_term)) co_return base::make_error_code(base::Errc::not_needed);
  const bool is_same = incoming_ && incoming_->offer.index == offer.index &&
                       incoming_->offer.index_term == offer.index_term && incoming_->offer.header == offer.header;
  if (is_same) {
    incoming_->offer = std::move(offer);
    incoming_->interrupted_at.reset();
    co_return encode_position(incoming_->writer->position());
  }
  if (const auto begun = co_await begin(from, std::move(offer)); !begun) co_return begun.error();
  co_return std::string();
}

net::Awaitable<base::Result<void>> SnapshotInstaller::begin(net::PeerInfo from, net::SnapshotOffer offer) {
  give_up();
  const auto header = kv::decode_snapshot_header(offer.header);
  if (!header) co_return header.error();
  auto configuration = core::decode_configuration(header->meta.configuration.view());
  if (!configuration) co_return configuration.error();
  if (header->meta.applied != offer.index) co_return base::make_error_code(base::Errc::malformed);
  std::optional<StoreExchange::Empty> empty = co_await exchange_.open_empty();
  if (!empty) {
    sink_.warn("snapshot",
               "the volume has no room for the snapshot that this member needs: free space on it, or enlarge it");
    co_return base::make_error_code(base::Errc::no_space);
  }
  sink_.info(
      "snapshot", "receiving, because the entries that this member lacks are in no log any more",
      {{"peer_id", base::to_hex(from.node)}, {"index", offer.index.value}, {"about_mib", as_mib(offer.total_bytes)}});
  auto incoming = std::make_unique<Incoming>();
  incoming->offer = std::move(offer);
  incoming->configuration = std::move(*configuration);
  incoming->folder = std::move(empty->folder);
  incoming->writer = std::make_unique<kv::SnapshotWriter>(std::move(empty->backend), *header);
  incoming_ = std::move(incoming);
  co_return base::Result<void>{};
}

void SnapshotInstaller::give_up() {
  if (!incoming_) return;
  std::string folder = incoming_->folder;
  exchange_.drop(std::move(incoming_), std::move(folder));
}

net::Awaitable<base::Result<void>> SnapshotInstaller::on_chunk(net::PeerInfo, std::string_view bytes) {
  const base::Instant give_up_at = net::now() + busy_limit;
  while (incoming_) {
    const auto taken = incoming_->writer->add_chunk(bytes);
    if (taken) counters_.received_bytes += bytes.size();
    // The sender cannot go on from here. Discard what has arrived, so that its next offer begins anew.
    if (!taken && taken.error() == base::Errc::out_of_order) give_up();
    if (taken || taken.error() != base::Errc::too_many_requests) co_return taken;
    if (net::now() > give_up_at) co_return base::make_error_code(base::Errc::timed_out);
    co_await net::sleep_for(busy_pause);
  }
  co_return base::make_error_code(base::Errc::cancelled);
}

net::Awaitable<base::Result<base::Index>> SnapshotInstaller::on_end(net::PeerInfo, std::string_view trailer) {
  const auto total = decode_total(trailer);
  if (!total) co_return total.error();
  const base::Instant give_up_at = net::now() + busy_limit;
  bool is_finishing = false;
  while (incoming_ && net::now() < give_up_at) {
    if (!is_finishing) {
      const auto begun = incoming_->writer->begin_finish(*total);
      if (!begun && begun.error() != base::Errc::too_many_requests) {
        give_up();
        co_return begun.error();
      }
      is_finishing = begun.has_value();
    } else if (incoming_->writer->is_durable()) {
      co_return install();
    }
    co_await net::sleep_for(busy_pause);
  }
  give_up();
  co_return base::make_error_code(base::Errc::timed_out);
}

base::Result<base::Index> SnapshotInstaller::install() {
  ReplicaLoop* member = exchange_.member();
  const core::SnapshotPoint point{incoming_->offer.index, incoming_->offer.index_term, incoming_->configuration};
  const core::Node& node = member->node();
  const bool is_of_use =
      node.role() != core::Role::leader && node.term() >= point.term && node.needs_snapshot(point.index, point.term);
  if (!is_of_use) {
    give_up();
    return base::make_error_code(base::Errc::not_needed);
  }
  exchange_.install(point, incoming_->writer->take_store(), incoming_->folder);
  incoming_.reset();
  ++counters_.installed;
  sink_.info("snapshot", "installed", {{"index", point.index.value}, {"term", point.term.value}});
  return point.index;
}

void SnapshotInstaller::on_abort(net::PeerInfo from) {
  if (!incoming_) return;
  incoming_->interrupted_at = net::now();
  sink_.warn("snapshot", "the transfer was interrupted; it goes on from here when it is offered again",
             {{"peer_id", base::to_hex(from.node)}});
}

net::Awaitable<void> SnapshotInstaller::run() {
  while (true) {
    co_await net::sleep_for(forget_interval);
    const bool is_forgotten =
        incoming_ && incoming_->interrupted_at && net::now() - *incoming_->interrupted_at > interrupted_keep;
    if (is_forgotten) give_up();
  }
}

}  // namespace whitewater::runtime
