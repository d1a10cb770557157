// IncrementSource: asks the members for the next increment of a continuous backup. It stays with the member that has
// answered last. Blocks the calling thread.
#pragma once

#include <string>
#include <variant>

#include "backup/increment.hpp"
#include "cli/command.hpp"

namespace whitewater::cli {

class IncrementSource {
 public:
  struct Failure {
    std::string text;
    bool is_refusal = false;  // of every member: a wrong user, or a version without increments
  };
  using Answer = std::variant<std::string, backup::Gap, Failure>;

  explicit IncrementSource(const client::Target& client) : client_(client) {}

  // An encoded increment. A gap only when no member has been able to go on for some time.
  [[nodiscard]] Answer ask(const backup::Question& question);

 private:
  [[nodiscard]] Answer ask_member(const client::Endpoint& endpoint, const backup::Question& question) const;

  const client::Target& client_;
  std::size_t current_ = 0;
};

}  // namespace whitewater::cli
