// The man page against the tables that it is made of. lintian checks its roff.
#include "cli/man_page.hpp"

#include "catch.hpp"
#include "cli/commands.hpp"
#include "options/options.hpp"

namespace whitewater::cli {

TEST_CASE("the man page has each command, flag and option") {
  std::string page = man_page(command_table(), "1.2.3");
  std::erase(page, '\\');
  const auto has = [&](const std::string& text) { return page.find(text) != std::string::npos; };
  for (const Command& command : command_table().commands) {
    INFO(command.name);
    CHECK(has(".SS\n" + command.name));
    for (const Flag& flag : command.flags) CHECK(has(".TP\nfB" + flag.name));
  }
  for (const options::OptionRow& row : options::option_table()) CHECK(has(".TP\nfB" + flag_of(row) + "fR"));
  CHECK_FALSE(has(std::string(member_data_dir)));
}

TEST_CASE("a help text cannot become a request or an escape of roff") {
  CommandTable table = command_table();
  table.commands.front().examples = ".so file\n'a \\fB --flag";
  CHECK(man_page(table, "1.2.3").find("\n\\&.so file\n\\&'a \\efB \\-\\-flag\n") != std::string::npos);
}

}  // namespace whitewater::cli
