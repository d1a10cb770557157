// What a start finds on its disk and writes to its log before there is a replica. On a real directory, without sockets.
#include "server/disk.hpp"

#include <unistd.h>

#include <filesystem>

#include "base/error.hpp"
#include "catch.hpp"
#include "founding/bootstrap.hpp"
#include "net/reactor_fixture.hpp"
#include "server/peering/log_beginning.hpp"

namespace whitewater::server {
namespace {

namespace fs = std::filesystem;
using net::fixture::run_on_reactor;

class Folder {
 public:
  Folder() {
    std::string pattern = (fs::temp_directory_path() / "whitewater-disk-XXXXXX").string();
    path_ = ::mkdtemp(pattern.data());
  }
  ~Folder() { fs::remove_all(path_); }
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;

  [[nodiscard]] Disk open(options::Options options = {}) const {
    if (options.name.empty()) options.name = "ww-0";
    options.data_dir = path_;
    options.listen = "127.0.0.1:8090";
    options.allow_unsafe_fs = true;
    options.log_strategy = log::Strategy::thread;
    options.log_segment_bytes = 4UL << 20;
    options.log_budget_bytes = 64UL << 20;
    base::NullLogSink sink;
    return open_disk(options, {}, {}, sink);
  }
  // The exit code of a start that finds unusable data.
  [[nodiscard]] int refusal() const {
    try {
      (void)open();
    } catch (const base::FatalError& error) {
      return static_cast<int>(error.code());
    }
    return 0;
  }
  [[nodiscard]] const std::string& path() const { return path_; }

 private:
  std::string path_;
};

core::Entry founding_entry() {
  core::Configuration configuration;
  configuration.voters = {{base::NodeId(1), "ww-0:8090"}};
  core::Entry entry;
  entry.index = base::Index(1);
  entry.term = base::Term(1);
  entry.type = core::EntryType::configuration;
  entry.payload = base::SharedBytes(core::encode(configuration));
  return entry;
}

TEST_CASE("a renamed host starts where the name is only a label, and is told the option elsewhere") {
  const Folder folder;
  const base::NodeId node = folder.open().identity->node();
  options::Options renamed;
  renamed.name = "db-1";
  renamed.bootstrap_single = true;
  SECTION("alone") { CHECK(folder.open(renamed).identity->node() == node); }
  SECTION("with peers") {
    renamed.peers = {"db-1=127.0.0.1:8090"};
    CHECK_THROWS_WITH(folder.open(renamed), contains_text("(--name) to 'ww-0'"));
    renamed.manual_membership = true;
    CHECK(folder.open(renamed).identity->node() == node);
  }
}

TEST_CASE("an empty directory becomes a new member, and the next start is the same member once more") {
  const Folder folder;
  base::NodeId node;
  {
    const Disk disk = folder.open();
    node = disk.identity->node();
    CHECK_FALSE(node.is_zero());
    CHECK(disk.recovered.is_fresh);
    CHECK(disk.store->applied_index().is_zero());
    CHECK_FALSE(is_log_behind_snapshot(disk));
  }
  const Disk again = folder.open();
  CHECK(again.identity->node() == node);
  CHECK(again.identity->incarnation().value == 2);
}

TEST_CASE("the log's beginning and the founding entry are there after a restart") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    const Folder folder;
    {
      Disk disk = folder.open();
      co_await begin_log(executor, &disk);
      co_await write_founding_entry(executor, &disk, founding_entry());
      CHECK(disk.recovered.last_index == base::Index(1));
    }
    const Disk again = folder.open();
    CHECK_FALSE(again.recovered.is_fresh);
    CHECK(again.recovered.last_index == base::Index(1));
    REQUIRE(again.recovered.entries.size() == 1);
    CHECK(again.recovered.entries.front().payload.view() == founding_entry().payload.view());
  });
}

TEST_CASE("a member of a cluster whose log is gone does not start as if it were new") {
  const Folder folder;
  {
    const Disk disk = folder.open();
    founding::BootstrapMeta meta = disk.identity->bootstrap();
    meta.state = founding::MemberState::member;
    meta.cluster_id = base::ClusterId(7);
    disk.identity->store(meta);
  }
  fs::remove_all(folder.path() + "/log");
  const Disk disk = folder.open();
  REQUIRE(disk.damaged_log != nullptr);
  CHECK(disk.log == nullptr);
  CHECK_FALSE(disk.damaged_log->salvage.survey().knows_vote);
}

// The folder's member becomes one of cluster 7 that holds an entry, and is then removed.
net::Awaitable<void> make_removed(net::Executor executor, const Folder* folder) {
  Disk disk = folder->open();
  co_await begin_log(executor, &disk);
  founding::BootstrapMeta meta;
  meta.state = founding::MemberState::member;
  meta.cluster_id = base::ClusterId(7);
  disk.identity->store(meta);
  disk.log->set_cluster(meta.cluster_id);
  co_await write_founding_entry(executor, &disk, founding_entry());
  disk.identity->store_removed("");
}

options::Options rejoining(bool is_forced = false) {
  options::Options options;
  options.rejoin_removed = true;
  options.force_new_cluster = is_forced;
  return options;
}

TEST_CASE("a removed member's data becomes a cluster of its own, also after it was set aside") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    for (int taken = 0; taken <= 3; ++taken) {
      INFO("steps since the removal: " << taken);
      const Folder folder;
      co_await make_removed(executor, &folder);
      if (taken >= 1) CHECK_FALSE(holds_entries(folder.open(rejoining())));
      if (taken >= 2) {
        // The cluster that the new member waited for is gone.
        founding::BootstrapMeta orphan;
        orphan.state = founding::MemberState::removed;
        folder.open(rejoining()).identity->store(orphan);
        CHECK_FALSE(holds_entries(folder.open(rejoining())));
      }
      if (taken >= 3) {
        // A return that was cut short in the middle of its moves.
        const std::string archive = runtime::archive_of_removed(folder.path());
        runtime::write_whole(folder.path(), "returning", "move " + archive);
        fs::remove_all(folder.path() + "/log");
        fs::remove_all(folder.path() + "/store");
        fs::remove(folder.path() + "/identity");
        fs::rename(folder.path() + "/" + archive + "/log", folder.path() + "/log");
      }
      const Disk disk = folder.open(rejoining(true));
      CHECK(disk.recovered.last_index == base::Index(1));
      CHECK(disk.identity->bootstrap().state == founding::MemberState::member);
      CHECK(disk.identity->bootstrap().is_rebuilt);
      CHECK(disk.identity->cluster() != base::ClusterId(7));
    }
  });
}

TEST_CASE("a force_new_cluster that has stayed set does not force a member that is removed later") {
  run_on_reactor([](net::Executor executor) -> net::Awaitable<void> {
    const Folder folder;
    co_await make_removed(executor, &folder);
    folder.open(rejoining(true)).identity->store_removed("");
    CHECK_FALSE(holds_entries(folder.open(rejoining(true))));
  });
}

}  // namespace
}  // namespace whitewater::server
