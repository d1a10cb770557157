#include "cli/parser.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "base/text.hpp"
#include "base/utf8.hpp"
#include "cli/client_flags.hpp"
#include "cli/quoted_text.hpp"
#include "options/command_line.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

using WordSpan = std::span<const std::string>;

std::string with_data_dir(std::string text, const Process& process) {
  const auto at = text.find(member_data_dir);
  return at == std::string::npos ? text : text.replace(at, member_data_dir.size(), process.data_dir());
}

// Appends the command's examples to `help`. They are not passed to CLI11 as a footer, because newer versions of CLI11
// would re-wrap them as a paragraph.
std::string with_examples(std::string help, const Command& command) {
  help.erase(help.find_last_not_of('\n') + 1);
  return help + (command.examples.empty() ? "" : "\n\n" + command.examples) + "\n";
}

// Registers the command's flags with `app`. When `app` parses arguments, it writes the results into `line.values`.
void declare_flags(CLI::App& app, Line& line) {
  for (const Flag& flag : line.command->flags) {
    FlagValue& value = line.values[flag.name];
    value.text = with_data_dir(flag.fallback, line.process);
    const std::string names = flag.name + (flag.alias.empty() ? "" : "," + flag.alias);
    CLI::Option* option = flag.is_repeated        ? app.add_option(names, value.list)->allow_extra_args(false)
                          : !flag.value.empty()   ? app.add_option(names, value.text)->capture_default_str()
                          : flag.variable.empty() ? app.add_flag(names, value.is_on)
                                                  : app.add_flag(names, value.text);
    option->description(with_data_dir(flag.help, line.process) +
                        (flag.variable.empty() ? "" : " (env: " + flag.variable + ")"));
    if (!flag.value.empty()) option->type_name(flag.value);
    if (!flag.excludes.empty()) option->excludes(flag.excludes);
    if (!flag.needs.empty()) option->needs(flag.needs);
  }
}

bool looks_like_flag(const Line& line, std::string_view word) {
  const std::size_t dashes = std::min(word.find_first_not_of('-'), word.size());
  if (dashes == 0 || word.size() < 2) return false;
  if (line.is_etcdctl()) return true;
  // Words such as -5, "- item" and -----BEGIN start with a dash, but are values and not flags.
  const std::string_view next = word.substr(dashes, 1);
  return dashes <= 2 && next != " " && next != "!" && next != "\n" && (dashes == 2 || !base::is_digits(next));
}

void take_flags(CLI::App& app, WordSpan arguments, Line& line) {
  try {
    options::parse_command_line(app, arguments);
  } catch (const CLI::CallForHelp&) {
    line.wants_help = true;
  } catch (const CLI::ParseError& problem) {
    throw WrongLine{problem.what(), EtcdctlExit::error};
  }
  for (auto& [name, value] : line.values) value.is_given = value.is_given || app.count(name) > 0;
  for (const std::string& word : app.remaining()) line.words.push_back(word);
}

// Decodes escapes such as \x00 in key arguments if --escaped is given. Without that flag a backslash is a literal part
// of the key, as in etcdctl.
void read_escaped_keys(Line& line) {
  if (!line.values.contains("--escaped")) return;
  const Arguments& arguments = line.command->arguments;
  for (std::size_t i = 0; i < std::min(arguments.size(), line.words.size()); ++i) {
    if (!arguments[i].is_key) continue;
    const std::string name(base::trimmed(arguments[i].name, "[]"));
    std::optional<std::string> key = unescape(line.words[i]);
    if (line.is_on("--escaped")) {
      if (!key) throw is_not(name, line.words[i], "a key with escapes such as \\x00; a backslash is \\x5c");
      line.words[i] = std::move(*key);
    } else if (key && *key != line.words[i] && base::key_text(*key) == line.words[i]) {
      line.note = name + " is taken letter by letter. If its \\xNN stands for a byte, add --escaped";
    }
  }
}

const Command* find_command(const CommandTable& table, const std::string& name) {
  const auto found = std::ranges::find(table.commands, name, &Command::name);
  return found == table.commands.end() ? nullptr : &*found;
}

std::string usage_of(const Command& command) {
  std::string text;
  for (const Argument& argument : command.arguments) text += " " + argument.name;
  return text;
}

std::string group_help(const CommandTable& table, const std::string& group, const std::vector<const Command*>& members,
                       const Process& process) {
  const auto own_name = [&](const Command* member) { return member->name.substr(group.size() + 1); };
  if (const Command* row = find_command(table, group)) {
    CLI::App app(row->summary, "whitewater " + group);
    for (const Command* member : members) app.require_subcommand(1)->add_subcommand(own_name(member), member->summary);
    return app.help();
  }
  if (members.size() == 1) return help_of(*members.front(), process);
  std::string text = "Usage: whitewater " + group + " COMMAND\n\nCommands:\n";
  for (const Command* member : members) {
    std::string line = "  " + own_name(member) + (member->arguments.empty() ? " " : usage_of(*member));
    line.resize(std::max<std::size_t>(line.size() + 2, 18), ' ');
    text.append(line).append(member->summary).append("\n");
  }
  return text + "\nwhitewater " + group + " COMMAND --help shows an example.\n";
}

// Returns the error, or the help of a command group, for a command line that names no known command. `words` starts
// with the word that was given as the command's name.
CliText text_without_command(const CommandTable& table, WordSpan words, const Process& process) {
  const std::string& first = words.front();
  std::vector<const Command*> members;
  Words known{"restore"};
  Words names;
  for (const Command& command : table.commands) {
    known.push_back(command.name.substr(0, command.name.find(' ')));
    if (!command.name.starts_with(first + " ")) continue;
    members.push_back(&command);
    names.push_back(command.name.substr(first.size() + 1));
  }
  if (members.empty()) {
    const auto nearest = first == "revert" ? "undo --revision" : options::nearest_name(first, known);
    return text_of({"unknown command \"" + first + "\"" + (nearest ? "; did you mean " + *nearest + "?" : "")}, {""});
  }
  const Command group{.name = first, .style = members.front()->style};
  const bool has_no_second = words.size() == 1 || words[1].empty() || words[1].starts_with('-');
  const auto is_help = [](const std::string& word) { return word == "--help" || word == "-h"; };
  if (group.style == Style::etcdctl ? has_no_second : std::ranges::any_of(words, is_help)) {
    return {false, group_help(table, first, members, process)};
  }
  const std::string last = names.back();
  names.pop_back();
  const std::string commands =
      names.empty() ? "one command: " : "the commands " + options::join_list(names, ", ") + " and ";
  return text_of({first + " has " + commands + last, EtcdctlExit::error}, group);
}

}  // namespace

std::size_t name_position(const Words& arguments) {
  const Flags flags = client_flags() + Flags{write_out_flag()};
  std::size_t at = 0;
  while (at < arguments.size() && arguments[at].starts_with('-') && arguments[at] != "--") {
    const auto takes_next = [&](const Flag& flag) {
      return !flag.value.empty() && (flag.name == arguments[at] || flag.alias == arguments[at]);
    };
    at += std::ranges::any_of(flags, takes_next) ? 2 : 1;
  }
  return std::min(at, arguments.size());
}

Line parse_arguments(const Command& command, WordSpan behind, const Process& process, WordSpan before) {
  Line line{&command, process};
  if (command.style == Style::member_options) {
    if (!before.empty()) throw WrongLine{before.front() + ": write the options behind " + command.name};
    line.words.assign(behind.begin(), behind.end());
    return line;
  }
  CLI::App app;
  app.allow_extras();
  if (command.summary.empty()) app.set_help_flag();
  declare_flags(app, line);
  // Parse the flags before and after the command's name separately. A flag after the name then overrides the same flag
  // before it, which may come from a shell alias.
  const auto mark = std::ranges::find(behind, "--");
  take_flags(app, before, line);
  take_flags(app, {behind.begin(), mark}, line);
  if (line.wants_help) return line;
  for (const std::string& word : line.words) {
    if (!looks_like_flag(line, word)) continue;
    const bool is_form = (word == "-w" || word.starts_with("--write-out")) && line.values.contains("--output");
    throw WrongLine{"there is no flag " + word +
                        (is_form ? "; this command has --output" : "; if it is an argument, write -- before it"),
                    EtcdctlExit::error};
  }
  if (mark != behind.end()) {
    const bool is_child = usage_of(command).ends_with("[-- COMMAND...]");
    Words& words = is_child ? line.child : line.words;
    words.insert(words.end(), mark + 1, behind.end());
    if (is_child && words.empty()) throw WrongLine{"-- is followed by the command to run"};
  }
  for (const Flag& flag : command.flags) {
    if (flag.is_required && !line.has(flag.name)) throw WrongLine{flag.name + " is required"};
  }
  if (command.counts_words) check_word_count(line);
  read_escaped_keys(line);
  read_client_flags(line);
  return line;
}

std::string help_of(const Command& command, const Process& process) {
  CLI::App app(command.summary, "whitewater " + command.name);
  Line line{&command, process};
  declare_flags(app, line);
  for (const Flag& flag : command.flags) app.get_option(flag.name)->required(flag.is_required);
  if (line.is_etcdctl()) {
    std::string help = app.help();
    help.insert(help.find('\n', help.find(" [OPTIONS]")), usage_of(command));
    return with_examples(help, command);
  }
  for (const Argument& argument : command.arguments) {
    app.add_option(std::string(base::trimmed(argument.name, "[]- ")))
        ->description(argument.help)
        ->type_name("TEXT")
        ->required(!argument.name.starts_with('['));
  }
  return with_examples(app.help(), command);
}

CliText text_of(const WrongLine& wrong, const Command& command) {
  const std::string name = command.name + (command.name.empty() ? "" : " ");
  return {true, "whitewater: " + wrong.problem + "\nTry: whitewater " + name + "--help\n",
          command.style == Style::etcdctl ? wrong.etcdctl_exit : CliExit::usage};
}

std::variant<Line, CliText> parse_line(const CommandTable& table, Words arguments, const Process& process) {
  if (!arguments.empty() && arguments.front() == "--version") arguments.front() = "version";
  const std::size_t at = name_position(arguments);
  if (at < arguments.size() && arguments[at] == "restore")
    arguments.insert(arguments.begin() + std::ptrdiff_t(at), "snapshot");
  const WordSpan words = WordSpan(arguments).subspan(at);
  const Command none{.name = "", .summary = table.overview, .flags = client_flags()};
  const Command* command = words.empty() ? &none : find_command(table, words[0]);
  std::size_t name_words = words.empty() ? 0 : 1;
  if (!words.empty() && (command == nullptr || command->run == nullptr || words[0].find(' ') != std::string::npos)) {
    command = words.size() > 1 ? find_command(table, words[0] + " " + words[1]) : nullptr;
    name_words = 2;
  }
  if (command == nullptr) return text_without_command(table, words, process);
  try {
    Line line = parse_arguments(*command, words.subspan(name_words), process, WordSpan(arguments).first(at));
    if (command == &none) return CliText{!line.wants_help, table.overview};
    if (line.wants_help) return CliText{false, help_of(*command, process)};
    return line;
  } catch (const WrongLine& wrong) {
    return text_of(wrong, *command);
  }
}

}  // namespace whitewater::cli
