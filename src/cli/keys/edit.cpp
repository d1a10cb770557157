// `whitewater edit` opens a value in the user's editor, and writes it back only if nobody has changed the key
// meanwhile.
#include <fmt/format.h>

#include <cstdlib>
#include <filesystem>

#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/child_process.hpp"
#include "cli/input.hpp"
#include "cli/keys/commands.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "undo/writer.hpp"

namespace whitewater::cli {
namespace {

// Writes `value` to a new temporary file and returns its path. Only this user can open the file's folder. The file has
// the key's extension, so that the editor can choose its syntax highlighting.
std::filesystem::path make_edited_file(const std::string& key, std::string_view value) {
  std::string folder = std::filesystem::temp_directory_path() / "whitewater-edit-XXXXXX";
  if (::mkdtemp(folder.data()) == nullptr)
    throw Failure{CliExit::failure, "cannot make " + folder + "; TMPDIR names another place"};
  const std::string ending = std::filesystem::path(key).extension();
  backup::OutputFile file(folder + "/value" + (ending.size() < 10 && shell_word(ending) == ending ? ending : ""));
  file.append(value);
  file.keep();
  return file.path();
}

// Runs the editor, writes the edited value to the cluster, and returns the exit code. Throws base::FatalError if the
// editor or the write fails.
int edit_and_write(const Line& line, undo::Cluster& cluster, undo::Difference step, const std::string& old_value,
                   const std::string& path, Console& console) {
  const ChildEnd end = run_child({"sh", "-c", R"(eval "${VISUAL:-${EDITOR:-vi}}" '"$1"')", "editor", path}, {}, true);
  if (end.exit != 0)
    throw base::FatalError(base::ExitCode::failure, "the editor has failed; VISUAL or EDITOR names another");
  const auto file = backup::InputFile::open(path);
  if (file->size_bytes() > input_bytes_max) file->refuse("holds more than 16 MiB");
  std::string value;
  file->read(0, file->size_bytes(), value);
  // Remove the final newline unless the old value had one. Most editors add it, which would corrupt a value such as a
  // password.
  if (value.ends_with('\n') && !old_value.ends_with('\n'))
    value.resize(value.size() - (value.ends_with("\r\n") ? 2 : 1));
  if (value == old_value || value.empty()) {
    console.say(value == old_value ? "Nothing was changed.\n" : "Nothing was changed, because the file is empty.\n");
    return CliExit::ok;
  }
  step.to = undo::Side::of(1, value, step.from.lease);
  const std::vector steps{step};
  undo::Writer writer(cluster, steps, *file, 1);
  writer.run();
  if (!writer.written().too_large.empty()) throw undo::Refusal("the value is over the members' --max-request-bytes");
  if (writer.written().keys == 0) {
    console.note("nothing was written, because somebody has changed the key meanwhile. Your text is in " + path);
    return CliExit::not_found;
  }
  console.report("OK\n");
  if (writer.written().revision != 0 && step.from.lease == 0) {
    console.say(fmt::format("To undo it: whitewater undo {} --revision {}{}\n", selection_of_key(step.key),
                            writer.written().revision, connection_flags(line)));
  }
  return CliExit::ok;
}

}  // namespace

int edit_key(const Line& line) {
  if (line.words.front().empty()) throw WrongLine{"the key must not be empty"};
  Console console;
  undo::Cluster cluster(connect(line), line.words.front(), console.observer());
  std::vector<undo::Difference> keys{{line.words.front(), {}, {}}};
  std::string value;
  read_sides(*cluster.state_at(0), keys, &undo::Difference::from,
             [&](const undo::Difference&, undo::Side&, std::string_view read) { value = read; });
  if (!base::is_text(value)) throw undo::Refusal("an editor would damage this binary value. Use `export` and `import`");
  const std::filesystem::path path = make_edited_file(line.words.front(), value);
  try {
    const int exit = edit_and_write(line, cluster, keys.front(), value, path, console);
    if (exit == CliExit::ok) std::filesystem::remove_all(path.parent_path());
    return exit;
  } catch (const base::FatalError& error) {
    const std::string problem = std::string(error.what()) + ". Your text is in " + path.string();
    if (cluster.unanswered_writes() > 0) throw Failure{CliExit::outcome_unknown, problem + "\n  " + unknown_write};
    throw base::FatalError(error.code(), problem);
  }
}

}  // namespace whitewater::cli
