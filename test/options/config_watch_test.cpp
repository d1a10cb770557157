// What a running member takes over from its options file.
#include "options/config_watch.hpp"

#include "catch.hpp"

using namespace whitewater;
using namespace whitewater::options;

namespace {

class LinesSink final : public base::LogSink {
 public:
  [[nodiscard]] bool is_enabled(base::LogLevel) const override { return true; }
  void write(base::LogLine line) override { lines.push_back(std::move(line)); }
  std::vector<base::LogLine> lines;
};

// A member with an options file that tests write.
class Rig {
 public:
  explicit Rig(std::string text, std::map<std::string, std::string> environment = {}) : file{std::move(text), ""} {
    OptionInputs inputs;
    inputs.arguments = {"--config", "/etc/options.json", "--bootstrap-single"};
    inputs.environment = std::move(environment);
    inputs.host_name = "a";
    inputs.read_file = [this](const std::string&) { return file; };
    LoadedOptions loaded = load_options(inputs);
    REQUIRE(loaded.errors.empty());
    watch = std::make_unique<ConfigWatch>(std::move(inputs), std::move(loaded), sink);
    watch->on_change([this](const Options&) { ++changes; });
    settle();
    REQUIRE(changes == 0);
    REQUIRE(sink.lines.empty());
  }
  Rig(const Rig&) = delete;
  Rig& operator=(const Rig&) = delete;

  void settle() {
    watch->look(watch->read());
    watch->look(watch->read());
  }
  void write(std::string text) {
    file = {std::move(text), ""};
    settle();
  }

  OptionInputs::FileText file;
  LinesSink sink;
  std::unique_ptr<ConfigWatch> watch;
  int changes = 0;
};

bool contains(const std::string& text, std::string_view part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("live options are taken over when the file changes, and when a key is gone its default is") {
  Rig rig(R"({"log_level": "warn"})");
  rig.write(R"({"log_level": "debug", "max_txn_ops": 300})");
  CHECK(rig.changes == 1);
  CHECK(rig.watch->options().log_level == base::LogLevel::debug);
  CHECK(rig.watch->options().max_txn_ops == 300);
  REQUIRE(rig.sink.lines.size() == 1);
  CHECK(rig.sink.lines[0].message == "changed while running: max_txn_ops=300, log_level=debug");
  rig.settle();
  CHECK(rig.changes == 1);
  rig.write("{}");
  CHECK(rig.changes == 2);
  CHECK(rig.watch->options().log_level == base::LogLevel::info);
  CHECK(rig.watch->options().max_txn_ops == 128);
}

TEST_CASE("a file that an editor of Windows has saved again is the same file") {
  Rig rig(R"({"log_level": "warn"})");
  rig.write(std::string("\xff\xfe{\0\"\0l\0o\0g\0_\0l\0e\0v\0e\0l\0\"\0:\0\"\0W\0A\0R\0N\0\"\0}\0", 42));
  CHECK(rig.watch->problem().empty());
  CHECK(rig.changes == 0);
}

TEST_CASE("a reload takes the file at once, and says each time what is wrong with it") {
  Rig rig("{}");
  rig.file = {R"({"max_txn_ops": 300})", ""};
  rig.watch->reload(rig.watch->read());
  CHECK(rig.watch->options().max_txn_ops == 300);
  rig.write("{");
  rig.sink.lines.clear();
  rig.watch->reload(rig.watch->read());
  CHECK(rig.sink.lines.back().level == base::LogLevel::error);
  CHECK_FALSE(rig.watch->problem().empty());
  CHECK(rig.watch->options().max_txn_ops == 300);
}

TEST_CASE("other options wait for the next start, and are named until they have their old value again") {
  Rig rig("{}");
  rig.write(R"({"election_timeout_ms": 3000, "log_level": "debug"})");
  CHECK(rig.watch->options().election_timeout_ms == 1000);
  CHECK(rig.watch->options().log_level == base::LogLevel::debug);
  CHECK(rig.watch->waiting_for_restart() == std::vector<std::string>{"election_timeout_ms", "request_timeout_ms"});
  REQUIRE(rig.sink.lines.size() == 2);
  CHECK(rig.sink.lines[1].level == base::LogLevel::warn);
  rig.write("{}");
  CHECK(rig.watch->waiting_for_restart().empty());
}

TEST_CASE("a file that cannot be used changes nothing and is told once") {
  Rig rig(R"({"max_connections": 100})");
  rig.write(R"({"max_connections": 100, "max_txn_ops": 0, "log_level": "debug"})");
  CHECK(rig.changes == 0);
  CHECK(rig.watch->options().log_level == base::LogLevel::info);
  CHECK(contains(rig.watch->problem(), "max_txn_ops"));
  REQUIRE(rig.sink.lines.size() == 1);
  CHECK(rig.sink.lines[0].level == base::LogLevel::error);
  rig.file = {"", "cannot be opened: No such file or directory"};
  rig.settle();
  CHECK(contains(rig.watch->problem(), "No such file"));
  CHECK(rig.watch->options().max_connections == 100);
  rig.write(R"({"max_connections": 200})");
  CHECK(rig.watch->problem().empty());
  CHECK(rig.watch->options().max_connections == 200);
}

TEST_CASE("a file that is still being written is not looked at") {
  Rig rig("{}");
  rig.file = {R"({"log_lev)", ""};
  rig.watch->look(rig.watch->read());
  rig.file = {R"({"log_level": "debug"})", ""};
  rig.watch->look(rig.watch->read());
  CHECK(rig.changes == 0);
  rig.watch->look(rig.watch->read());
  CHECK(rig.changes == 1);
  CHECK(rig.watch->problem().empty());
  CHECK(rig.sink.lines.size() == 1);
}

TEST_CASE("a variable or a flag still overrides the file after a change") {
  Rig rig("{}", {{"WHITEWATER_LOG_LEVEL", "error"}});
  rig.write(R"({"log_level": "debug"})");
  CHECK(rig.changes == 0);
  CHECK(rig.watch->options().log_level == base::LogLevel::error);
}

TEST_CASE("a key that stands twice is told once, and its last value counts") {
  Rig rig(R"({"bootstrap_token": "\"bootstrap_token\": [", "zone": "zone"})");
  const std::string twice =
      R"({"max_txn_ops": 200, "bootstrap_token": "\"bootstrap_token\": [", "zone": "zone", "max_txn_op\u0073" : 300})";
  rig.write(twice);
  rig.write(twice + " ");
  CHECK(rig.watch->options().max_txn_ops == 300);
  REQUIRE(rig.sink.lines.size() == 2);
  CHECK(contains(rig.sink.lines[0].message, "max_txn_ops stands more than once"));
}
