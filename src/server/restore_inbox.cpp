#include "server/restore_inbox.hpp"

#include "runtime/restored_data.hpp"

namespace whitewater::server {
namespace {

// The delay before the member switches to the restored store. It gives the response to the last uploaded piece time to
// be sent.
constexpr base::Duration switch_delay = base::milliseconds(100);

api::Status refuse_piece(std::string why) { return {api::GrpcCode::failed_precondition, std::move(why)}; }

}  // namespace

bool RestoreInbox::is_fresh() const { return disk_.identity->bootstrap().state == founding::MemberState::fresh; }

api::RestoreState RestoreInbox::state() const {
  using Phase = api::RestoreState::Phase;
  if (!disk_.identity->cluster().is_zero()) return {Phase::member, {}};
  if (!disk_.origin.empty()) return {Phase::restored, disk_.origin, context_.options.bootstrap_expect};
  return {context_.options.await_restore && is_fresh() ? Phase::waiting : Phase::not_waiting, {}};
}

void RestoreInbox::give_up() {
  receiver_.reset();
  if (!folder_.empty()) runtime::StoreSlots::remove(std::exchange(folder_, {}));
  received_bytes_ = 0;
}

net::Awaitable<std::optional<api::Status>> RestoreInbox::take(std::uint64_t offset, std::string_view bytes) {
  using State = backup::RestoreReceiver::State;
  if (!is_fresh()) co_return refuse_piece("this member belongs to a cluster, or is founding one");
  if (!context_.options.await_restore) co_return refuse_piece("this member was not started with --await-restore");
  if (is_busy_ || is_whole_ || (offset != 0 && offset != received_bytes_)) {
    co_return refuse_piece("this member has restarted, or another restore has come between; begin again");
  }
  if (offset == 0) {
    give_up();
    folder_ = disk_.slots->fresh();
    receiver_ = std::make_unique<backup::RestoreReceiver>(
        std::make_unique<kv::RocksdbBackend>(runtime::options_for_restore(folder_)));
    context_.sink.info("restore", "receiving restored data");
  }
  struct Busy {
    bool& is_busy;
    ~Busy() { is_busy = false; }
  } const busy{is_busy_ = true};
  receiver_->add(bytes);
  received_bytes_ += bytes.size();
  const base::Instant limit = net::now() + runtime::restore_stall_limit;
  State state = State::busy;
  while ((state = receiver_->step()) == State::busy && net::now() < limit)
    co_await net::sleep_for(runtime::restore_pause);
  if (state == State::busy || state == State::refused) {
    give_up();
    co_return refuse_piece(state == State::busy ? "the volume of this member is full, or does not answer"
                                                : "these bytes are not restored data that this version knows");
  }
  is_whole_ = state == State::done;
  if (is_whole_) context_.tasks.spawn(switch_to_store());
  co_return std::nullopt;
}

net::Awaitable<void> RestoreInbox::switch_to_store() {
  co_await net::sleep_for(switch_delay);
  if (!is_fresh()) co_return give_up();
  receiver_.reset();
  disk_.slots->activate(folder_, runtime::restored_end);
  context_.sink.info("restore", "the restored data is on the disk; starting anew with it");
  throw DiskChanged{};
}

}  // namespace whitewater::server
