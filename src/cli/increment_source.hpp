// IncrementSource fetches the next increment (batch of changes) of a continuous backup from the members. It keeps using
// the member that answered last. It blocks the calling thread.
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
    // Whether every member refused the request, for example because the credentials are invalid or the members' version
    // does not support continuous backups.
    bool is_refusal = false;
  };
  using Answer = std::variant<std::string, backup::Gap, Failure>;

  explicit IncrementSource(const client::Target& client) : client_(client) {}

  // Returns the next encoded increment (batch of changes), or a Failure. Returns a Gap only if, after several rounds
  // over the endpoints, no member can continue from the backup's cursor.
  [[nodiscard]] Answer ask(const backup::Question& question);

 private:
  [[nodiscard]] Answer ask_member(const client::Endpoint& endpoint, const backup::Question& question) const;

  const client::Target& client_;
  std::size_t current_ = 0;
};

}  // namespace whitewater::cli
