// A backup folder in memory that follows a store. For the tests of src/backup and src/undo.
#pragma once

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/choice.hpp"
#include "backup/random_store.hpp"
#include "catch.hpp"

namespace whitewater::backup::test {

using namespace std::chrono_literals;
using FileKind = BackupFile::Kind;

// What `whitewater backup` does, without a network and a disk. Each call takes a second.
struct Recorder {
  explicit Recorder(std::uint64_t seed) : source(seed) { poll(); }

  void poll(std::size_t bytes_max = 1UL << 20) {
    now += 1s;
    const auto encoded = std::get<std::string>(make_increment(source.store, own_cluster, cursor, bytes_max));
    const auto increment = decode_increment(encoded);
    REQUIRE(increment.has_value());
    const Cursor begin = Cursor::after(own_cluster, increment->from.revision(), increment->from.index);
    if (file.empty()) file = BackupFile{FileKind::changes, now, begin}.name();
    folder.files[file] += frame_increment(now, encoded);
    cursor = increment->to;
    held = source.store.hold(cursor.revision());
    has_more = increment->has_more;
  }
  // Returns the file's name.
  std::string save() {
    now += 1s;
    source.persist();
    const Cursor at = Cursor::after(own_cluster, source.store.current_revision(), source.store.applied_index());
    std::string name = BackupFile{FileKind::full, now, at}.name();
    folder.files[name] = export_of(source.store);
    return name;
  }
  // One write in a file of its own. Returns the file's name.
  std::string put() {
    source.apply(kv::PutRequest{"k", "v"});
    file.clear();
    poll();
    return file;
  }
  [[nodiscard]] Choice choose(const Target& target) const {
    return choose_state(folder, Catalog(folder.list()), target, no_progress);
  }
  [[nodiscard]] std::unique_ptr<kv::Store> restore(const Target& target) const {
    return store_of(Restore(*choose(target).chain, {}, no_progress));
  }
  // The refusal, or the revision with the warnings.
  [[nodiscard]] std::string outcome(const Target& target) const {
    std::string text;
    const std::string refusal = refusal_of([&] {
      const Choice choice = choose(target);
      text = fmt::format("revision {}.{}", choice.chain->reach().end.revision(), fmt::join(choice.warnings, ""));
    });
    return text + refusal;
  }
  // The files of another cluster, by their names alone.
  void add(const std::vector<BackupFile>& files) {
    for (const BackupFile& one : files) folder.files[one.name()] = "";
  }

  RandomStore source;
  MemoryFolder folder;
  std::string file;
  Cursor cursor;
  std::unique_ptr<kv::HeldRevisions::Hold> held;
  bool has_more = false;
  Time now = *parse_time("2026-03-01T12:00Z");
};

}  // namespace whitewater::backup::test
