// What RocksDB has to say when the disk is full.
#include "kv/rocksdb/log.hpp"

#include <unistd.h>

#include "catch.hpp"
#include "temporary_folder.hpp"

using namespace whitewater::kv;

TEST_CASE("S11 a full disk loses RocksDB's warnings and does not end the process") {
  // Intent: RocksDB's own logger fails an assertion at the second line.
  const test::TemporaryFolder folder;
  REQUIRE(::symlink("/dev/full", (folder / "LOG").c_str()) == 0);
  RocksdbLog log(folder / "");
  for (int line = 0; line < 3; ++line) rocksdb::Warn(&log, "line %d", line);
  SUCCEED("the process goes on");
}
