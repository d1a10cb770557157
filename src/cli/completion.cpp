#include "cli/completion.hpp"

#include <algorithm>
#include <ranges>

#include "options/options.hpp"

namespace whitewater::cli {
namespace {

constexpr std::string_view bash_script = R"(# Completion of whitewater for bash.
_whitewater() {
  mapfile -t COMPREPLY < <(whitewater completion bash -- "${COMP_WORDS[@]:0:COMP_CWORD+1}" 2>/dev/null | cut -f 1)
}
complete -o default -F _whitewater whitewater
)";

constexpr std::string_view zsh_script = R"zsh(#compdef whitewater
_whitewater() {
  local -a found=(${(f)"$(whitewater completion zsh -- "${(@)words[1,CURRENT]}" 2>/dev/null)"})
  found=("${(@)found/$'\t'/:}")
  if (( $#found )); then _describe whitewater found; else _files; fi
}
if [[ $funcstack[1] == _whitewater ]]; then _whitewater; else compdef _whitewater whitewater; fi
)zsh";

constexpr std::string_view fish_script = R"(# Completion of whitewater for fish.
function __whitewater_words
  set -l word (commandline -ct)
  whitewater completion fish -- (commandline -opc) "$word" 2>/dev/null | string match -e \t; or __fish_complete_path "$word"
end
complete -c whitewater -f -a '(__whitewater_words)'
)";

// Returns a completion for `word` whose description is the first sentence of `help`.
Completion completion_of(std::string word, std::string_view help) {
  return {std::move(word), std::string(help.substr(0, std::min(help.find(". "), help.find('\n'))))};
}

Flags flags_of(const Command& command) {
  Flags flags = command.flags + Flags{{"--help", "", "how to use this command"}};
  if (command.style != Style::member_options) return flags;
  flags.push_back({"--config", "FILE", "JSON file with options"});
  for (const options::OptionRow& row : options::option_table()) {
    const bool is_switch = std::holds_alternative<bool options::Options::*>(row.field);
    flags.push_back({flag_of(row), is_switch ? "" : describe_type(row), std::string(row.help)});
  }
  return flags;
}

// Returns the choices in a flag's value name such as "auto|uring|epoll", or an empty list if it has no "|".
std::vector<Completion> choices_of(std::string_view value) {
  std::vector<Completion> choices;
  if (value.find('|') == std::string_view::npos) return choices;
  for (const auto choice : std::views::split(value, '|')) choices.push_back({{choice.begin(), choice.end()}, ""});
  return choices;
}

// Returns the next word of each command whose name starts with `group`, which is for example "" or "lease ".
std::vector<Completion> names_after(const CommandTable& table, const std::string& group) {
  std::vector<Completion> names;
  for (const Command& command : table.commands) {
    if (!command.name.starts_with(group)) continue;
    const std::string rest = command.name.substr(group.size());
    const std::string word = rest.substr(0, rest.find(' '));
    if (std::ranges::count(names, word, &Completion::word) != 0) continue;
    names.push_back(completion_of(word, word == rest ? command.summary : "a group of commands"));
  }
  return names;
}

std::vector<Completion> candidates(const CommandTable& table, const Words& words) {
  const Words before(words.begin(), words.end() - 1);
  if (std::ranges::count(before, "--") != 0) return {};
  std::string group;
  for (std::size_t at = name_position(before); at < before.size(); ++at) {
    const auto command = std::ranges::find(table.commands, group + before[at], &Command::name);
    group += before[at] + " ";
    if (command == table.commands.end() || command->run == nullptr) continue;
    const Flags flags = flags_of(*command);
    const auto last = std::ranges::find(flags, before.back(), &Flag::name);
    if (last != flags.end() && !last->value.empty()) return choices_of(last->value);
    std::vector<Completion> names;
    if (!words.back().starts_with('-')) return names;
    for (const Flag& flag : flags) names.push_back(completion_of(flag.name, flag.help));
    return names;
  }
  // Offer command names, unless the last word is the value of a flag that precedes the command's name.
  return name_position(words) < words.size() ? names_after(table, group) : std::vector<Completion>();
}

}  // namespace

std::vector<Completion> complete(const CommandTable& table, const Words& words) {
  if (words.empty()) return {};
  std::vector<Completion> found = candidates(table, words);
  std::erase_if(found, [&](const Completion& one) { return !one.word.starts_with(words.back()); });
  return found;
}

std::optional<std::string_view> completion_script(std::string_view shell) {
  if (shell == "bash") return bash_script;
  if (shell == "zsh") return zsh_script;
  if (shell == "fish") return fish_script;
  return std::nullopt;
}

}  // namespace whitewater::cli
