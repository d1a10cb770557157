// KvCall is the loop that executes the actions of a WriteFsm or a ReadFsm. Every KV read and write goes through it,
// including those for locks and elections. Most calls wait only once, for the replica, which resumes them through a
// callback. A coroutine is needed only if a call has to wait for anything else. The code that waits for the outcome
// owns this object. It is used on the replica's thread.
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
  // `kv` and `context` must outlive the call. The `request` arguments are passed on to the constructor of the state
  // machine.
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
  // An uncached record that a single-key read needs. try_key() must not wait for the disk, so a worker thread loads the
  // record into the cache. read_range() then reads the key like any other range.
  struct ColdRecord {
    kv::RecordId id;
    std::shared_ptr<const kv::RecordSource> pin;
  };

  // Runs the state machine until it returns an action that has to wait, or until the call has an outcome.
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
  net::MemoryShare::Part memory_;  // The memory that is reserved for the response to a single-key read.
  std::optional<ColdRecord> cold_record_;
  std::optional<OutcomeOrRefusal> outcome_;
};

}  // namespace whitewater::service
