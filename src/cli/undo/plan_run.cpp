#include "cli/undo/plan_run.hpp"

#include <fmt/format.h>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <filesystem>

#include "backup/catalog.hpp"
#include "backup/files.hpp"
#include "cli/snapshot_download.hpp"
#include "cli/undo/wording.hpp"
#include "options/value.hpp"
#include "undo/obstacles.hpp"
#include "undo/plan_file.hpp"

namespace whitewater::cli {

namespace fs = std::filesystem;

// The temporary file in which `undo` or `import` saves its planned writes until the user confirms them. It is always
// `undo.part` in the --save-in folder, so the next run overwrites a file that a killed process left behind.
class PlanRun::Draft {
 public:
  explicit Draft(const std::string& folder) : folder_(fs::absolute(folder).lexically_normal()) {
    with_advice([&] {
      if (std::error_code error; fs::create_directories(folder_, error))
        fs::permissions(folder_, fs::perms::owner_all, error);
      file_.emplace(folder_ / "undo.part");
    });
  }

  [[nodiscard]] undo::PlanWriter& writer() { return writer_; }
  // Renames the temporary file to `undo-TIME.plan`, and returns the new path. It never overwrites the file of an
  // earlier `undo` or `import`, even if the clock is wrong.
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

Flags plan_flags() {
  return {
      {"--yes", "", "do not ask", "-y"},
      {.name = "--dry-run", .help = "only print the plan", .excludes = "--yes"},
      {"--all", "", "list every key, not only the first 20"},
      {.name = "--save-in", .value = "DIR", .help = "where the plan is saved; made if it is missing", .fallback = "."},
      {.name = "--batch", .value = "N", .help = "keys in one revision; 1 with --namespace", .fallback = "128"}};
}

PlanRun::PlanRun(const Line& line, Console& console)
    : line_(line),
      console_(console),
      listed_max_(line.is_on("--all") ? SIZE_MAX : listed_keys_max),
      batch_keys_(options::parse_amount(line.text("--batch")).value_or(0)) {
  if (line.has("--namespace") && !line.has("--batch")) batch_keys_ = 1;
  if (batch_keys_ == 0 || batch_keys_ > 10'000)
    throw is_not("--batch", line.text("--batch"), "a number from 1 to 10000");
  if (line.text("--save-in").empty()) throw WrongLine{"--save-in: must not be empty"};
}

PlanRun::~PlanRun() = default;

undo::SaveValue PlanRun::begin_draft() {
  draft_.reset();
  if (!line_.is_on("--dry-run")) draft_ = std::make_unique<Draft>(line_.text("--save-in"));
  return [this](std::string_view value) { return draft_ ? draft_->writer().add_value(value) : 0; };
}

int PlanRun::run(undo::Cluster& cluster, undo::Plan plan, const Heading& heading) {
  plan_ = std::move(plan);
  if (draft_) draft_->writer().finish(cluster.id(), heading.revision, plan_.steps);
  const std::optional<int> early = present(cluster, heading);
  const int exit = early ? *early : write(cluster, heading.purpose == Purpose::take_back);
  if (line_.output == Output::json) console_.report(serialize(json_) + "\n");
  // `undo` and `import` skip keys that have a lease, and exit with code 1 if they skipped any. `undo --to` is exempt
  // from this rule. It would otherwise almost always fail, because leased keys such as locks and events change
  // constantly.
  return exit == CliExit::ok && heading.purpose != Purpose::point && !plan_.leased.empty() ? CliExit::not_found : exit;
}

std::optional<int> PlanRun::present(undo::Cluster& cluster, const Heading& heading) {
  // Build the plan's JSON only for --output json, because with --all it contains an object for every key.
  if (line_.output == Output::json) json_["plan"] = json_of_plan(plan_, listed_max_);
  json_.insert({{"revision", heading.revision},
                {"written", 0},
                {"overtaken", json_of_keys(plan_.overtaken)},
                {"too_large", boost::json::array()},
                {"obstacles", boost::json::array()}});
  if (!plan_.unmatched.empty()) {
    json_["obstacles"].as_array().emplace_back(describe_unmatched(plan_.unmatched));
    console_.say("whitewater: " + describe_unmatched(plan_.unmatched) + ". Nothing was changed.\n" + heading.remarks);
    return CliExit::refused;
  }
  tell(fmt::format("{}, in cluster {}:\n{}{}", heading.title, base::to_hex(cluster.id()),
                   format_plan(plan_, listed_max_, heading.purpose), heading.remarks));
  if (line_.has("--namespace")) tell("  Leave the namespace's pods, events and leases\n");
  if (plan_.steps.empty()) {
    tell("Nothing to do.\n");
    return plan_.overtaken.empty() ? CliExit::ok : CliExit::not_found;
  }
  const std::vector<std::string> obstacles = find_obstacles(cluster, plan_.steps);
  for (const std::string& obstacle : obstacles) {
    console_.note(obstacle);
    json_["obstacles"].as_array().emplace_back(obstacle);
  }
  const bool may_write = obstacles.empty() && !line_.is_on("--dry-run");
  if (may_write && (line_.is_on("--yes") || console_.confirms("Write " + count_of(plan_.steps.size(), "key") + "?")))
    return std::nullopt;
  tell("Nothing was changed.\n");
  if (!obstacles.empty()) return CliExit::refused;
  return line_.is_on("--dry-run") ? CliExit::ok : CliExit::not_found;
}

int PlanRun::write(undo::Cluster& cluster, bool is_back) {
  const char* forth = is_back ? "--take-back" : "--resume";
  const char* back = is_back ? "--resume" : "--take-back";
  const std::string path = draft_ ? draft_->keep() : fs::absolute(line_.text(forth)).string();
  const auto command = [&](const char* flag) {
    return fmt::format("whitewater undo {} {}{}{}", flag, shell_word(path), connection_flags(line_),
                       batch_keys_ == undo::txn_ops_default ? "" : " --batch " + std::to_string(batch_keys_));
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

int PlanRun::report(const undo::Written& written) {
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
  if (written.may_write_again)
    console_.note(
        "a write without an answer may still arrive. If you take this back, repeat that when all members run");
  return plan_.overtaken.empty() && written.too_large.empty() ? CliExit::ok : CliExit::not_found;
}

}  // namespace whitewater::cli
