// `whitewater undo`. Its steps, in the order that makes a stop at any moment harmless:
//   1. Plan, and copy both values of each key into a draft. A compaction or the end of the backup matters no more.
//   2. Show the plan, look for what would stop it, and ask.
//   3. Make the draft durable under its own name, and print the commands that finish it and take it back.
//   4. Write, from that file.
#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "backup/catalog.hpp"
#include "backup/files.hpp"
#include "cli/ask.hpp"
#include "cli/input.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/undo/commands.hpp"
#include "cli/undo/plan_report.hpp"
#include "cli/undo/session.hpp"
#include "cli/undo/wording.hpp"
#include "options/value.hpp"
#include "undo/obstacles.hpp"
#include "undo/plan_file.hpp"
#include "undo/writer.hpp"

namespace whitewater::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::uint64_t batch_keys_max = 10'000;

// The file of a plan that is not confirmed yet. It has one name in its folder, so the next undo reuses what a kill has left.
class Draft {
 public:
  explicit Draft(const std::string& folder) : folder_(fs::absolute(folder).lexically_normal()) {
    with_advice([&] {
      if (std::error_code error; fs::create_directories(folder_, error))
        fs::permissions(folder_, fs::perms::owner_all, error);
      file_.emplace(folder_ / "undo.part");
    });
  }

  [[nodiscard]] undo::PlanWriter& writer() { return writer_; }
  // Returns the path. It replaces no earlier plan, whatever the clock says.
  [[nodiscard]] std::string keep() {
    std::string path;
    for (backup::Time time = time_of_day(); path.empty() || fs::exists(path); time += std::chrono::milliseconds(1))
      path = folder_ / ("undo-" + backup::time_stamp(time) + ".plan");
    with_advice([&] { file_->rename(path); });
    return path;
  }

 private:
  static void with_advice(const std::function<void()>& work) {
    try {
      work();
    } catch (const base::FatalError& error) {
      throw base::FatalError(error.code(),
                             std::string(error.what()) + ". Nothing was changed; --save-in names another folder");
    }
  }

  fs::path folder_;
  std::optional<backup::OutputFile> file_;
  undo::PlanWriter writer_{[this](std::string_view bytes) { with_advice([&] { file_->append(bytes); }); }};
};

// The flags by which this command has reached the cluster, but no password.
std::string connection_flags(const Line& line) {
  std::string text;
  if (line.has("--endpoints")) text += " --endpoints " + shell_word(options::join_list(line.value("--endpoints").list));
  if (line.has("--user") && line.target.endpoints.front().login)
    text += " --user " + shell_word(line.target.endpoints.front().login->user);
  for (const char* flag : {"--password-file", "--cacert", "--cert", "--key", "--tls-server-name", "--peer-secret-file",
                           "--peer-cert-file", "--peer-key-file", "--peer-trusted-ca-file", "--batch"}) {
    if (line.has(flag)) text += fmt::format(" {} {}", flag, shell_word(line.text(flag)));
  }
  if (line.has("--insecure-skip-tls-verify"))
    text += " --insecure-skip-tls-verify=" + shell_word(line.text("--insecure-skip-tls-verify"));
  return text;
}

class Undo {
 public:
  explicit Undo(const Line& line)
      : line_(line),
        listed_max_(line.is_on("--all") ? SIZE_MAX : listed_keys_max),
        batch_keys_(options::parse_amount(line.text("--batch")).value_or(0)) {
    if (batch_keys_ == 0 || batch_keys_ > batch_keys_max)
      throw is_not("--batch", line.text("--batch"), "a number from 1 to 10000");
  }

  int run_to_point();
  int run_saved(const std::string& flag);

 private:
  // Step 2. An exit code ends the command.
  [[nodiscard]] std::optional<int> present(undo::Cluster& cluster, const std::string& title);
  [[nodiscard]] bool is_confirmed();
  // Steps 3 and 4. `forth` and `back` are the flags that finish this and take it back.
  [[nodiscard]] int write(undo::Cluster& cluster, const std::string& path, const char* forth, const char* back);
  [[nodiscard]] int report(const undo::Written& written);
  [[nodiscard]] int finish(int exit);
  // With JSON, standard output has nothing else.
  void tell(const std::string& text) { line_.output == Output::json ? console_.say(text) : console_.print(text); }

  const Line& line_;
  std::size_t listed_max_;
  std::size_t batch_keys_;
  Console console_;
  undo::Plan plan_;
  boost::json::object json_;
};

int Undo::run_to_point() {
  const undo::Selection selection = read_selection(line_);
  const auto point = read_point(line_, "--to");
  if (!point) throw WrongLine{"--to is required; `whitewater history` helps to find the point"};
  if (line_.text("--save-in").empty()) throw WrongLine{"--save-in: must not be empty"};
  const UndoSession session(line_, selection, UndoSession::Needs::cluster, console_);
  undo::Cluster& cluster = *session.cluster();
  undo::Past past;
  std::optional<Draft> draft;
  despite_compaction([&] {
    past = session.sources().state_at(*point);
    if (!line_.is_on("--dry-run")) draft.emplace(line_.text("--save-in"));
    plan_ = make_plan(*cluster.state_at(0), *past.state, past.shares_revisions, selection,
                      {line_.is_on("--revert-changed"), line_.is_on("--delete-added")},
                      [&](std::string_view value) { return draft ? draft->writer().add_value(value) : 0; });
  });
  if (draft) draft->writer().finish(cluster.id(), past.revision, plan_.steps);
  json_["revision"] = past.revision;
  const auto exit =
      present(cluster, fmt::format("Back to {}, from {}", describe_point(*point, past.revision), past.origin));
  return finish(exit ? *exit : write(cluster, draft.value().keep(), "--resume", "--take-back"));
}

int Undo::run_saved(const std::string& flag) {
  for (const char* other :
       {"--to", "--from", "--exclude", "--prefix", "--revert-changed", "--delete-added", "--save-in"}) {
    if (line_.has(other)) throw WrongLine{flag + " excludes " + other + ": the file says what is to be done"};
  }
  if (!line_.words.empty()) throw WrongLine{flag + " takes one file, and no selection"};
  const bool is_back = flag == "--take-back";
  const auto file = backup::InputFile::open(line_.text(flag));
  undo::SavedPlan saved = undo::read_plan(*file);
  undo::Cluster cluster(connect(line_), saved.steps.front().key, console_.observer());
  if (cluster.id() != saved.cluster) {
    file->refuse(fmt::format("was saved for another cluster: for {}, and this is {}", base::to_hex(saved.cluster),
                             base::to_hex(cluster.id())));
  }
  if (is_back) std::ranges::for_each(saved.steps, [](undo::Difference& step) { std::swap(step.from, step.to); });
  plan_ = rest_of(std::move(saved.steps), *cluster.state_at(0));
  std::string value;
  for (std::size_t i = 0; i < plan_.steps.size(); ++i) {
    if (plan_.steps[i].to.exists()) read_saved_value(*file, plan_.steps[i].to, value);
    console_.observer().on_count("checking the saved values", i, plan_.steps.size());
  }
  json_["revision"] = saved.point;
  const auto exit =
      present(cluster, fmt::format("{} the undo to revision {}", is_back ? "Take back" : "Finish", saved.point));
  return finish(exit ? *exit
                     : write(cluster, fs::absolute(file->name()), flag.c_str(), is_back ? "--resume" : "--take-back"));
}

std::optional<int> Undo::present(undo::Cluster& cluster, const std::string& title) {
  // With --all it would hold an object for each key.
  if (line_.output == Output::json) json_["plan"] = json_of_plan(plan_, listed_max_);
  json_.insert({{"written", 0},
                {"overtaken", json_of_keys(plan_.overtaken)},
                {"too_large", boost::json::array()},
                {"obstacles", boost::json::array()}});
  tell(fmt::format("{}, in cluster {}:\n{}", title, base::to_hex(cluster.id()), format_plan(plan_, listed_max_)));
  if (plan_.steps.empty()) {
    tell("Nothing to do.\n");
    if (!plan_.has_found_keys) console_.note(nothing_selected);
    return plan_.overtaken.empty() ? CliExit::ok : CliExit::not_found;
  }
  const std::vector<std::string> obstacles = find_obstacles(cluster, plan_.steps);
  for (const std::string& obstacle : obstacles) {
    console_.note(obstacle);
    json_["obstacles"].as_array().emplace_back(obstacle);
  }
  if (obstacles.empty() && !line_.is_on("--dry-run") && is_confirmed()) return std::nullopt;
  tell("Nothing was changed.\n");
  if (!obstacles.empty()) return CliExit::refused;
  return line_.is_on("--dry-run") ? CliExit::ok : CliExit::not_found;
}

bool Undo::is_confirmed() {
  if (line_.is_on("--yes")) return true;
  console_.say(fmt::format("Write {}? [y/N] ", count_of(plan_.steps.size(), "key")));
  const std::optional<std::string> answer = next_input_line();
  if (!answer) console_.say(is_stopped() ? "\n" : "\nwhitewater: no answer came; --yes goes on without one\n");
  const std::string word = options::folded(answer.value_or(""));
  return !is_stopped() && (word == "y" || word == "yes");
}

int Undo::write(undo::Cluster& cluster, const std::string& path, const char* forth, const char* back) {
  const auto command = [&](const char* flag) {
    return fmt::format("whitewater undo {} {}{}", flag, shell_word(path), connection_flags(line_));
  };
  const auto file = backup::InputFile::open(path);
  json_.insert({{"file", path}, {"resume", command(forth)}, {"take_back", command(back)}});
  tell(fmt::format("If this is interrupted:  {}\nTo take it back:         {}\n", command(forth), command(back)));
  undo::Writer writer(cluster, plan_.steps, *file, batch_keys_);
  try {
    writer.run();
  } catch (const base::FatalError& error) {
    (void)report(writer.written());
    console_.note(fmt::format("stopped halfway: {}\n  To finish it: {}", error.what(), command(forth)));
    return CliExit::outcome_unknown;
  }
  return report(writer.written());
}

int Undo::report(const undo::Written& written) {
  plan_.overtaken.insert(plan_.overtaken.end(), written.overtaken.begin(), written.overtaken.end());
  json_["written"] = written.keys;
  json_["overtaken"] = json_of_keys(plan_.overtaken);
  json_["too_large"] = json_of_keys(written.too_large);
  std::string text = fmt::format("Wrote {} of {}.\n", with_commas(written.keys), count_of(plan_.steps.size(), "key"));
  for (const auto& [keys, why] : {std::pair{&written.overtaken, "that somebody has changed meanwhile"},
                                  {&written.too_large, "too large for the members' --max-request-bytes"}}) {
    if (!keys->empty()) text += "  Left " + format_left(*keys, why, listed_max_);
  }
  tell(text);
  return plan_.overtaken.empty() && written.too_large.empty() ? CliExit::ok : CliExit::not_found;
}

int Undo::finish(int exit) {
  if (line_.output == Output::json) console_.print(serialize(json_) + "\n");
  return exit;
}

}  // namespace

int undo_changes(const Line& line) {
  Undo work(line);
  for (const char* flag : {"--resume", "--take-back"}) {
    if (line.has(flag)) return work.run_saved(flag);
  }
  return work.run_to_point();
}

}  // namespace whitewater::cli
