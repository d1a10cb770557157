#include "base/outside_file.hpp"

#include <future>
#include <thread>

#include "catch.hpp"

namespace whitewater::base {
namespace {

FileText read_as(const std::string& path, std::string text, Duration patience = seconds(30)) {
  return read_outside(path, patience, [text = std::move(text)] { return FileText{text, ""}; });
}

TEST_CASE("S136: a file whose mount hangs gives its last text, holds up no other file, and is read again afterwards") {
  CHECK(read_as("a", "first").text == "first");
  std::promise<void> answers;
  const auto hang = [answered = answers.get_future().share()] {
    answered.wait();
    return FileText{"late", ""};
  };
  CHECK(read_outside("a", milliseconds(10), hang) == FileText{"first", ""});
  CHECK(read_as("a", "never read", milliseconds(10)).text == "first");
  CHECK(read_as("b", "other").text == "other");
  CHECK(read_as("a", "never read", seconds(5)) == FileText{"first", "it does not answer: its mount hangs"});
  answers.set_value();
  (void)read_as("a", "second");
  CHECK(read_as("a", "second") == FileText{"second", ""});
}

}  // namespace
}  // namespace whitewater::base
