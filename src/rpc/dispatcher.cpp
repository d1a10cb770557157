#include "rpc/dispatcher.hpp"

#include "base/assert.hpp"

namespace whitewater::rpc {

void Dispatcher::serve(Kind kind, Handler handler, std::string refusal) {
  const bool is_new = rows_.emplace(kind.number, Row{kind.caller, std::move(handler), std::move(refusal)}).second;
  WW_ASSERT_MSG(is_new, "each kind has its own number and one handler");
}

net::Awaitable<std::string> Dispatcher::answer(std::uint8_t number, Caller caller, Request request) const {
  const auto row = rows_.find(number);
  if (row == rows_.end()) co_return std::string();
  if (caller < row->second.caller) co_return row->second.refusal;
  co_return co_await row->second.handler(std::move(request));
}

}  // namespace whitewater::rpc
