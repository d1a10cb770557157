// `whitewater log dump`: its command line, its lines, and the reading of real files.
#include <fstream>
#include <sstream>

#include "catch.hpp"
#include "cli/entry_line.hpp"
#include "kv/command_codec.hpp"
#include "log/data_dir.hpp"
#include "log/format.hpp"
#include "log/io_helpers.hpp"
#include "log/log_reader.hpp"
#include "log/raft_log.hpp"
#include "log/temp_dir.hpp"
#include "run_command.hpp"

namespace whitewater::cli {
namespace {

using base::ExitCode;
using base::Index;

core::Entry entry_of(std::string payload, std::uint64_t index = 7, std::uint64_t term = 2) {
  return {base::Term(term), Index(index), core::EntryType::command, {}, base::SharedBytes(std::move(payload))};
}

std::string line_of(const kv::Command& command, EntryForm form, const kv::Actor& actor = {}) {
  return entry_line(entry_of(kv::encode_command(command, actor)), form);
}

// The directory of a stopped member. Its log holds a, b, c, d, and then C, which a later leader put in the place of c.
struct StoppedMember {
  StoppedMember() {
    const auto data = log::DataDir::open({.path = path, .pod_name = "one", .allow_unsafe_filesystem = true});
    log::LogOptions options;
    options.dir = data.log_dir();
    options.segment_bytes = log::log_segment_bytes_min;
    options.budget_bytes = 2ULL * log::log_segment_bytes_min;
    options.strategy = log::Strategy::buffered;
    options.direct_io = false;
    options.node = data.meta().node;
    options.incarnation = data.meta().incarnation;
    const auto opened = log::RaftLog::open(options, log::no_sink);
    append(*opened.log, 1, {entry_of("a", 1), entry_of("b", 2), entry_of("c", 3)});
    append(*opened.log, 2, {entry_of("d", 4)});
    append(*opened.log, 3, {entry_of("C", 3, 3)});
  }

  static void append(log::RaftLog& to, std::uint64_t token, std::vector<core::Entry> entries) {
    to.append({token, {}, std::move(entries), {}});
    log::LogEvents events;
    for (int i = 0; i < 20 && events.durable_token < token; ++i) {
      if (log::wait_readable(to.completion_fd())) to.poll(events);
    }
    REQUIRE(events.durable_token == token);
  }

  [[nodiscard]] std::string payloads(std::uint64_t from = 0, std::size_t count = 10) const {
    std::string all;
    log::read_log(path, Index(from), [&](const core::Entry& entry) {
      all += entry.payload.view();
      return all.size() < count;
    });
    return all;
  }

  void check_refused(ExitCode code, const std::string& words) const {
    try {
      const std::string read = payloads();
      FAIL("it was read: " << read);
    } catch (const base::FatalError& error) {
      INFO(error.what());
      CHECK(error.code() == code);
      CHECK(std::string(error.what()).find(words) != std::string::npos);
    }
  }

  void damage_batch(std::streamoff number) const {
    std::fstream file(segment);
    file.seekp(number * log::block_bytes + static_cast<std::streamoff>(sizeof(log::BatchHeader))) << "damage";
  }

  [[nodiscard]] std::map<std::string, std::size_t> file_hashes() const {
    std::map<std::string, std::size_t> hashes;
    for (const auto& item : std::filesystem::recursive_directory_iterator(path)) {
      std::ostringstream bytes;
      if (item.is_regular_file()) bytes << std::ifstream(item.path()).rdbuf();
      hashes[item.path()] = std::hash<std::string>()(bytes.str());
    }
    return hashes;
  }

  log::TempDir folder;
  std::string path = folder.path() + "/data";
  std::string segment = path + "/log/segment-000000.wwlog";
};

TEST_CASE_METHOD(StoppedMember, "a dump leaves out superseded entries, and begins and ends inside a batch") {
  CHECK(payloads() == "abC");
  CHECK(payloads(2) == "bC");
  CHECK(payloads(1, 1) == "a");
  CHECK(payloads(4).empty());
}

TEST_CASE_METHOD(StoppedMember, "a dump ends before a torn batch and changes no file") {
  // A start would remove the half-made segment, make the lock and rewrite the identity.
  damage_batch(3);
  std::fstream(segment).seekp(4L * log::block_bytes) << "no seal";
  std::ofstream(path + "/log/segment-000002.wwlog.new") << "half";
  std::filesystem::remove(path + "/lock");
  const auto before = file_hashes();
  CHECK(payloads() == "abcd");
  CHECK(file_hashes() == before);
}

TEST_CASE_METHOD(StoppedMember, "a dump refuses a directory that it cannot trust, and names the cause") {
  SECTION("a running member") {
    const auto running = log::DataDir::open({.path = path, .pod_name = "one", .allow_unsafe_filesystem = true});
    check_refused(ExitCode::data_directory, "running member");
  }
  SECTION("no data directory") {
    path += "/log";
    check_refused(ExitCode::data_directory, "--data-dir");
  }
  SECTION("a damaged batch") {
    damage_batch(1);
    check_refused(ExitCode::corrupt, "offset 4096");
  }
  SECTION("a missing segment") {
    std::filesystem::remove(segment);
    check_refused(ExitCode::corrupt, "lacks " + segment);
  }
  SECTION("a cut segment") {
    std::filesystem::resize_file(segment, 100);
    check_refused(ExitCode::corrupt, "has 100 bytes");
  }
  SECTION("a damaged identity") {
    std::ofstream(path + "/identity") << "something else";
    check_refused(ExitCode::corrupt, "identity is damaged");
  }
  SECTION("a batch that is overwritten during the dump") {
    const auto overwrite = [this](const core::Entry&) {
      damage_batch(3);
      return true;
    };
    CHECK_THROWS_AS(log::read_log(path, Index(1), overwrite), base::FatalError);
  }
}

TEST_CASE("a dumped transaction is one line, with values only as json") {
  kv::TxnRequest inner;
  inner.success.push_back({kv::DeleteRangeRequest{"a", "b", true}});
  kv::TxnRequest txn;
  txn.compare.push_back({kv::CompareResult::less, kv::CompareTarget::mod, "a", "", 5, ""});
  txn.success = {{kv::PutRequest{"a\n", "hello", 255}}, {inner}};
  CHECK(line_of(txn, EntryForm::simple, {"shop", 1}) ==
        R"(index=7 term=2 user="shop" txn={compare=[{key="a" target=MOD result=LESS number=5}] )"
        R"(success=[{put={key="a\n" value_bytes=5 lease=00000000000000ff}} )"
        R"({txn={success=[{delete_range={key="a" range_end="b" prev_kv}}]}}]})"
        "\n");
  CHECK(line_of(txn, EntryForm::json) ==
        R"({"index":"7","term":"2","txn":{"compare":[{"key":"YQ==","target":"MOD","result":"LESS","number":"5"}],)"
        R"("success":[{"put":{"key":"YQo=","value":"aGVsbG8=","lease":"255"}},)"
        R"({"txn":{"success":[{"delete_range":{"key":"YQ==","range_end":"Yg==","prev_kv":true}}]}}]}})"
        "\n");
}

TEST_CASE("each command of the cluster is dumped under its own name") {
  const std::vector<std::pair<kv::Command, std::string>> commands = {
      {kv::CompactionRequest{3, true}, R"("compaction":{"revision":"3","physical":true})"},
      {kv::RaiseLevel{1}, R"("raise_level":{"level":"1"})"},
      {kv::GrantLease{4, 60}, R"("lease_grant":{"id":"4","ttl":"60"})"},
      {kv::RevokeLease{4, 0}, R"("lease_revoke":{"id":"4"})"},
      {kv::RevokeLease{4, 6}, R"("lease_expire":{"id":"4","mark":"6"})"},
      {kv::MarkLeases{{4}}, R"("lease_mark":{"leases":[{"id":"4"}]})"},
      {kv::RenewLeases{{4, 5}}, R"("lease_renew":{"leases":[{"id":"4"},{"id":"5"}]})"},
      {kv::CheckpointLeases{{{4, 0, 9, 6}}},
       R"("lease_checkpoint":{"leases":[{"id":"4","remaining":"9","mark":"6"}]})"},
      {kv::ClosePeers{false}, R"("peers_open":{})"}};
  for (const auto& [command, fields] : commands) {
    CHECK(line_of(command, EntryForm::json) == R"({"index":"7","term":"2",)" + fields + "}\n");
  }
}

TEST_CASE("a dump holds no password hash and no token key, also of a command that does not decode") {
  const kv::ChangeAuth change{kv::ChangeAuth::Kind::enable_with_root, "root", "", "secret hash", "secret key"};
  CHECK(line_of(change, EntryForm::simple) == "index=7 term=2 auth={change=enable_with_root user=\"root\"}\n");
  CHECK(line_of(change, EntryForm::json) ==
        R"({"index":"7","term":"2","auth":{"change":"enable_with_root","user":"root"}})"
        "\n");
  const std::string line = entry_line(entry_of(kv::encode_command(change) + "more"), EntryForm::simple);
  CHECK(line.starts_with("index=7 term=2 undecodable={payload_bytes="));
  CHECK(line.find("secret") == std::string::npos);
}

TEST_CASE("log dump names the flag that is wrong") {
  const std::vector<std::pair<std::vector<std::string>, std::string>> lines = {
      {{}, "one command: dump"},
      {{"dump", "--from", "-1"}, "--from"},
      {{"dump", "--to", "0"}, "--to"},
      {{"dump", "--to", "99999999999999999999"}, "--to"},
      {{"dump", "--from", "5", "--to", "4"}, "greater"},
      {{"dump", "--output", "table"}, "simple|json"},
      {{"dump", "/data"}, "/data"}};
  for (const auto& [arguments, words] : lines) {
    Words line = arguments;
    line.insert(line.begin(), "log");
    const Run ran = run(line);
    INFO(ran.err);
    CHECK(ran.exit == CliExit::usage);
    CHECK(ran.err.find(words) != std::string::npos);
  }
}

}  // namespace
}  // namespace whitewater::cli
