// KvCall: the loop that carries out the actions of a WriteFsm or a ReadFsm. Every write and read of KV takes this way,
// also those of locks and elections. Most wait for the replica once and for nothing else, so the replica calls them back.
// Only a further wait needs a coroutine. Owned by whoever waits for its outcome; the replica's thread.
#pragma once

#include <optional>
#include <utility>
#include <variant>

#include "service/call/boundary.hpp"
#include "service/kv/read_fsm.hpp"
#include "service/kv/write_fsm.hpp"

namespace whitewater::service {

class KvCall final : public PendingCall, private Waiter<WriteOutcome>, private Waiter<base::Result<void>> {
 public:
  // `kv` and `context` outlive it. The last arguments are those of the state machine.
  template <class Fsm, class... Request>
  KvCall(KvState& kv, CallContext& context, std::in_place_type_t<Fsm> fsm, Request&&... request)
      : kv_(kv),
        context_(context),
        fsm_(fsm, kv, context.caller, std::forward<Request>(request)...),
        memory_(kv.answers) {}

  void begin(Listener& listener) override;
  [[nodiscard]] bool is_done() const override { return outcome_.has_value(); }
  net::Awaitable<void> finish() override;
  [[nodiscard]] OutcomeOrRefusal&& take_outcome() override { return std::move(*outcome_); }

 private:
  // A record that try_key() would have had to wait for. It is loaded before the key is read in the general way.
  struct ColdRecord {
    kv::RecordId id;
    std::shared_ptr<const kv::RecordSource> pin;
  };

  // Goes on to the next action that waits, or to the outcome.
  void advance();
  void go_on_unless(std::optional<api::Status> refusal);
  void on_written(WriteOutcome&& written);
  void answer(TxnReader::Outcome&& read);
  void answer(kv::CommandResponse& response);
  void try_key(const kv::RangeRequest& request);

  [[nodiscard]] Prefetch prefetch() const override;
  [[nodiscard]] base::Flow flow() const override { return context_.caller.flow; }
  [[nodiscard]] bool is_repeated() const override;
  void on_outcome(WriteOutcome&& written) override;
  void on_outcome(base::Result<void>&& barrier) override;

  KvState& kv_;
  CallContext& context_;
  std::variant<WriteFsm, ReadFsm> fsm_;
  Action action_;
  Listener* listener_ = nullptr;
  net::MemoryShare::Part memory_;  // of the answer for one key
  std::optional<ColdRecord> cold_record_;
  std::optional<OutcomeOrRefusal> outcome_;
};

}  // namespace whitewater::service
