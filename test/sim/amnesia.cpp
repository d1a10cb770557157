#include "sim/amnesia.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "sim/failure.hpp"
#include "sim/promise.hpp"

namespace whitewater::sim {

void Amnesia::forget(const Witness& own) {
  forgotten_ = {std::max(forgotten_.term, own.term), std::max(forgotten_.last, own.last, core::is_older)};
}

void Amnesia::on_start() {
  told_term_ = {};
  answering_.clear();
  silent_.clear();
}

// A handshake may have come one way only, so it does not make up for a question without an answer.
void Amnesia::on_handshake(std::size_t member, const Witness& witness) {
  told_term_ = std::max(told_term_, witness.term);
  if (!silent_.contains(member)) answering_[member] = witness.last;
}

void Amnesia::on_survey(std::size_t member, core::EntryId last) {
  silent_.erase(member);
  answering_[member] = last;
}

void Amnesia::on_silent(std::size_t member) {
  if (answering_.erase(member) != 0) silent_.insert(member);
}

void Amnesia::on_gone(std::size_t member) {
  answering_.erase(member);
  silent_.erase(member);
}

void Amnesia::before(const core::Node& node, const core::Message* message) {
  before_ = {node.term(), node.vote()};
  if (message == nullptr || message->term < node.term() || message->term >= forgotten_.term) return;
  if (!std::holds_alternative<core::AppendRequest>(message->body) &&
      !std::holds_alternative<core::Heartbeat>(message->body)) {
    return;
  }
  require(told_term_ <= message->term, [&] {
    return fmt::format("member {} follows the leader of term {}, and was told of term {} (S62)", member_ + 1,
                       message->term.value, told_term_.value);
  });
  throw Promise::Stopped{};
}

void Amnesia::after(const core::Node& node, const core::Message* message, bool may_be_counted) const {
  if (node.vote().is_zero() || node.vote() == core::abstention) return;
  const auto* request = message != nullptr ? std::get_if<core::VoteRequest>(&message->body) : nullptr;
  const bool is_asked = request != nullptr && !request->pre_vote && message->term == node.term();
  const bool is_new = before_ != core::HardState{node.term(), node.vote()};
  // An old disk may hold a vote that a crash took from the original, which then voted for another candidate.
  const bool is_repeated = is_asked && message->from == node.vote() && node.term() > told_term_;
  if (!is_new && !is_repeated) return;
  if (node.term() <= forgotten_.term) {
    require(node.term() > told_term_, [&] {
      return fmt::format("member {} votes in term {}, which it was told of (S62)", member_ + 1, node.term().value);
    });
    throw Promise::Stopped{};
  }
  if (!is_new) return;
  check_log(is_asked ? core::EntryId{request->last_index, request->last_term}
                     : core::EntryId{node.log().last_index(), node.log().last_term()},
            may_be_counted);
}

void Amnesia::check_log(core::EntryId elected, bool may_be_counted) const {
  if (!has_forgotten_more_than(elected)) return;
  core::EntryId committed;
  if (!checker_.committed().empty()) committed = {checker_.committed().back().index, checker_.committed().back().term};
  for (const auto& [witness, last] : answering_) {
    require(!core::is_older(elected, std::min(last, committed, core::is_older)), [&] {
      return fmt::format(
          "member {} helps elect a log that ends with {} of term {}, while member {} answers it and holds later "
          "committed entries (S115)",
          member_ + 1, elected.index.value, elected.term.value, witness + 1);
    });
  }
  if (may_be_counted || core::is_older(elected, committed)) throw Promise::Stopped{};
}

}  // namespace whitewater::sim
