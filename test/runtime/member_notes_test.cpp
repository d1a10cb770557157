// What a member remembers beside log and store: whole, or not believed.
#include "runtime/member_notes.hpp"

#include <filesystem>

#include "catch.hpp"
#include "runtime/sealed_text.hpp"

using namespace whitewater;
using namespace whitewater::runtime;

namespace {

struct Folder {
  Folder() : path(std::filesystem::temp_directory_path() / ("ww-notes-" + std::to_string(::getpid()))) {
    std::filesystem::create_directories(path);
  }
  ~Folder() { std::filesystem::remove_all(path); }
  std::filesystem::path path;
};

const std::vector<core::Acknowledged> known{{core::NodeId(7), {core::Index(42), core::Term(3)}},
                                            {core::NodeId(~0ULL), {core::Index(1), core::Term(1)}}};

}  // namespace

TEST_CASE("the note of a missing entry opens as the versions 1.2 to 1.4 wrote it, without its promise") {
  CHECK(decode_missing(sealed("9 2 acknowledged\n11 3 promised\n")) ==
        core::MissingEntry{{core::Index(9), core::Term(2)}, true});
  CHECK_FALSE(decode_missing(sealed("0 0 committed\n11 3 promised\n")));
}

TEST_CASE("notes come back after a restart") {
  const Folder folder;
  const core::MissingEntry missing{{core::Index(9), core::Term(2)}, true};
  {
    MemberNotes notes(folder.path);
    CHECK(notes.acknowledged().empty());
    notes.end_storing(notes.begin_storing(known, {})());
    notes.store(missing);
    notes.store(Place{"prod", "db-0.db.prod.svc.cluster.local"});
    notes.store_is_copy(true);
  }
  MemberNotes notes(folder.path);
  CHECK(notes.acknowledged() == known);
  CHECK(notes.missing() == missing);
  CHECK(notes.place() == Place{"prod", "db-0.db.prod.svc.cluster.local"});
  CHECK(notes.is_copy());
  notes.store(std::optional<core::MissingEntry>());
  notes.store_is_copy(false);
  notes.forget_members();
  CHECK(std::filesystem::directory_iterator(folder.path)->path().filename() == "place");
}

TEST_CASE("a note that was cut short or changed is ignored") {
  // Intent: a number that is not true could keep a member from voting for ever.
  const std::string text = encode(known);
  CHECK(decode_acknowledged(text) == known);
  for (std::size_t size = 0; size < text.size(); ++size) CHECK(decode_acknowledged(text.substr(0, size)).empty());
  for (std::size_t at = 0; at < text.size(); ++at) {
    std::string changed = text;
    changed[at] = static_cast<char>(changed[at] ^ 1);
    CHECK(decode_acknowledged(changed).empty());
  }
  CHECK_FALSE(decode_missing("9 2 acknowledged\n"));
  CHECK_FALSE(decode_place("prod\n"));
}
