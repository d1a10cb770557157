#include "cli/man_page.hpp"

#include <algorithm>

#include "cli/client_flags.hpp"
#include "options/options.hpp"

namespace whitewater::cli {
namespace {

constexpr std::string_view introduction = R"(.nh
.ad l
.SH NAME
whitewater \- replicated, linearizable key-value store with etcd's API
.SH SYNOPSIS
.B whitewater
.I COMMAND
.RI [ flags ]
.SH DESCRIPTION
.B whitewater
is both a member of a cluster and its client.
.B whitewater serve \-\-dev
runs one member on loopback, with nothing to configure.
Each member shows its cluster in a browser, at the path
.BR /ui .
When something is wrong,
.B whitewater doctor
names the cause and the next step.
)";

constexpr std::string_view conclusion = R"(.SH FILES
.TP
.I /etc/whitewater/config.json
The options of the systemd service, as one JSON object.
.TP
.I /var/lib/whitewater
The data of a member. Removing the package leaves it in place.
.SH SEE ALSO
.BR etcdctl (1).
The manual is in
.IR share/doc/whitewater ,
below the prefix of the installation.
)";

// Escapes `text` so that roff interprets no part of it as a request or an escape sequence.
std::string roff_text(std::string_view text) {
  std::string out;
  for (const char c : text) {
    if ((c == '.' || c == '\'') && (out.empty() || out.ends_with('\n'))) out += "\\&";
    if (c == '-') out += '\\';
    out += c;
    if (c == '\\') out += 'e';
  }
  if (const auto at = out.find(member_data_dir); at != std::string::npos) {
    out.replace(at, member_data_dir.size(), "/var/lib/whitewater");
  }
  return out;
}

std::string roff_lines(std::string_view text) { return roff_text(text) + (text.ends_with('\n') ? "" : "\n"); }

std::string roff_item(const std::string& name, const std::string& value, const std::string& help) {
  return ".TP\n\\fB" + roff_text(name) + "\\fR " + roff_lines(value) + (help.empty() ? "" : roff_lines(help));
}

std::string roff_flag(const Flag& flag) {
  std::string help = flag.help;
  if (flag.is_required) help += " (required)";
  if (!flag.fallback.empty()) help += " (default: " + flag.fallback + ")";
  if (!flag.variable.empty()) help += " (environment: " + flag.variable + ")";
  return roff_item(flag.name + (flag.alias.empty() ? "" : ", " + flag.alias), flag.value, help);
}

std::string roff_command(const Command& command, const Flags& common) {
  std::string usage = command.name;
  for (const Argument& argument : command.arguments) usage += " " + argument.name;
  std::string text = ".SS\n" + roff_lines(usage) + roff_lines(command.summary);
  if (command.style == Style::member_options) text += "It takes the OPTIONS OF A MEMBER.\n";
  for (const Argument& argument : command.arguments) {
    if (!argument.help.empty()) text += roff_item(argument.name, "", argument.help);
  }
  const bool is_client = std::ranges::count(command.flags, "--endpoints", &Flag::name) != 0;
  for (const Flag& flag : command.flags) {
    if (!is_client || std::ranges::count(common, flag.name, &Flag::name) == 0) text += roff_flag(flag);
  }
  return command.examples.empty() ? text : text + ".PP\n.nf\n" + roff_lines(command.examples) + ".fi\n";
}

std::string roff_options() {
  std::string text =
      ".SH OPTIONS OF A MEMBER\n" +
      roff_lines(
          "A flag comes before the environment, and that before the JSON file which --config FILE names. A key of the "
          "file is the flag's name with _ for -. Options that are marked live take effect when the file changes.");
  std::string_view group;
  for (const options::OptionRow& row : options::option_table()) {
    if (row.group != group) text += ".SS\n" + roff_lines(row.group);
    group = row.group;
    const std::string_view live = row.change == options::OptionChange::live ? " (live)" : "";
    text += roff_flag({.name = flag_of(row),
                       .value = describe_type(row),
                       .help = std::string(row.help).append(live),
                       .variable = std::string(row.environment),
                       .fallback = std::string(row.default_text)});
  }
  return text;
}

// Returns the "Exit codes" section at the end of `help`, formatted as roff.
std::string roff_exit_codes(std::string_view help) {
  constexpr std::string_view heading = "Exit codes";
  help.remove_prefix(help.find_first_not_of(":\n", help.rfind(heading) + heading.size()));
  return ".nf\n" + roff_lines(help) + ".fi\n";
}

}  // namespace

std::string man_page(const CommandTable& table, std::string_view version) {
  const Flags common = client_flags();
  std::string text = R"(.TH WHITEWATER 1 "" "Whitewater )" + std::string(version) + "\" \"User Commands\"\n";
  text.append(introduction).append(".SH COMMANDS\n");
  for (const Command& command : table.commands) {
    if (command.run != nullptr) text += roff_command(command, common);
  }
  text += ".SH FLAGS OF THE CLIENT COMMANDS\n";
  for (const Flag& flag : common) text += roff_flag(flag);
  text += roff_options();
  text += ".SH EXIT STATUS\n.SS The client commands\n" + roff_exit_codes(table.overview);
  text += ".SS serve\n" + roff_exit_codes(options::options_help());
  return text.append(conclusion);
}

}  // namespace whitewater::cli
