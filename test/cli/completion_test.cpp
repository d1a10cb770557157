// What a shell is offered.
#include "cli/completion.hpp"

#include <algorithm>

#include "catch.hpp"
#include "cli/commands.hpp"

namespace whitewater::cli {
namespace {

Words offered(const Words& words) {
  Words found;
  for (const Completion& one : complete(command_table(), words)) found.push_back(one.word);
  return found;
}

}  // namespace

TEST_CASE("each command and each of its flags is completed") {
  for (const Command& command : command_table().commands) {
    INFO(command.name);
    const auto blank = command.name.find(' ');
    Words words{command.name.substr(0, blank)};
    if (blank != std::string::npos) words.push_back(command.name.substr(blank + 1));
    CHECK(std::ranges::count(offered(words), words.back()) == 1);
    words.emplace_back("--");
    const Words flags = offered(words);
    for (const Flag& flag : command.flags) CHECK(std::ranges::count(flags, flag.name) == 1);
  }
}

TEST_CASE("completion knows flags before the name, the options of a member, and their choices") {
  CHECK(offered({"--endpoints", "lease", "doc"}) == Words{"doctor"});
  CHECK(offered({"serve", "--dev", "--data-"}) == Words{"--data-dir"});
  CHECK(offered({"serve", "--reactor", ""}) == Words{"auto", "uring", "epoll"});
}

TEST_CASE("values, arguments and unknown commands are left to the shell") {
  for (const Words& words : std::vector<Words>{{},
                                               {"--cacert", ""},
                                               {"put", "--cacert", "-"},
                                               {"snapshot", "save", ""},
                                               {"nothing", ""},
                                               {"lock", "a", "--", "ls", "--"}}) {
    CHECK(offered(words).empty());
  }
}

}  // namespace whitewater::cli
