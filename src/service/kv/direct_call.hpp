// DirectCall: the read of one key, or a write, without a coroutine. Most calls are of this kind, and wait for the replica
// once and for nothing else. It takes only a call that KvService would serve without a refusal or another wait, so every
// refusal has one place. Owned by a UnaryCall; the replica's thread.
#pragma once

#include <optional>
#include <utility>

#include "net/memory_share.hpp"
#include "service/call/boundary.hpp"
#include "service/kv/kv_service.hpp"

namespace whitewater::service {

// A shorter answer is a part of what each call counts for its connection.
inline constexpr std::size_t uncounted_answer_bytes = 1UL << 10;

class DirectCall : private Waiter<WriteOutcome>, private Waiter<base::Result<void>> {
 public:
  // All outlive it.
  DirectCall(KvService& kv, api::Request& request, CallContext& context, kv::Reader reader)
      : kv_(kv), request_(request), context_(context), reader_(reader), memory_(kv.answers_) {}

  // For Reader::other_thread: the pair that the outcome's response lacks.
  [[nodiscard]] std::optional<kv::UnreadPair> take_unread() { return std::exchange(unread_, std::nullopt); }

 protected:
  // False: it is no such call, and the request is as it was. Otherwise on_waited() follows, perhaps at once.
  [[nodiscard]] bool begin_directly();
  // Without an outcome and without a rest, the request is to be served anew by its method. It may destroy the call.
  virtual void on_waited() = 0;

  std::optional<OutcomeOrRefusal> outcome_;
  net::Awaitable<OutcomeOrRefusal> rest_;  // of a write whose answer has pairs to be read

 private:
  template <class Request>
  [[nodiscard]] bool begin_write(Request& request, KvService::Needs needs);
  [[nodiscard]] bool is_plain(const kv::Command& command, KvService::Needs needs);
  void read_key(const kv::RangeRequest& request);
  [[nodiscard]] std::string_view key_to_read() const override;
  [[nodiscard]] kv::Reader reader() const override { return reader_; }
  void on_outcome(WriteOutcome&& written) override;
  void on_outcome(base::Result<void>&& barrier) override;

  KvService& kv_;
  api::Request& request_;
  CallContext& context_;
  kv::Reader reader_;
  std::optional<kv::UnreadPair> unread_;
  net::MemoryShare::Part memory_;  // of the answer
};

}  // namespace whitewater::service
