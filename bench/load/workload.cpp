#include "load/workload.hpp"

#include "base/assert.hpp"

namespace whitewater::bench {

std::uint64_t FiniteWorkload::ask(std::string& body) {
  WW_ASSERT(can_ask());
  const std::uint64_t task = again_.empty() ? next_++ : again_.front();
  if (!again_.empty()) again_.pop_front();
  append_task(body, task);
  return task;
}

Verdict FiniteWorkload::on_acknowledged(std::uint64_t /*ticket*/, std::string_view /*body*/) {
  WW_ASSERT(done_count_ < next_);
  ++done_count_;
  return {};
}

void FiniteWorkload::on_error(std::uint64_t ticket, std::string_view /*error*/) { again_.push_back(ticket); }

}  // namespace whitewater::bench
