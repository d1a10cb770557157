// The commands that send no request to a member: `serve`, `config`, `discover`, `create-secret` and `version`. Work
// that needs a reactor (an event loop) is delegated to the callbacks of Process (command.hpp).
#include <algorithm>

#include "cli/client_flags.hpp"
#include "cli/create_secret.hpp"
#include "cli/discover_report.hpp"
#include "cli/families.hpp"
#include "cli/output.hpp"
#include "options/config.hpp"
#include "runtime/version.hpp"

namespace whitewater::cli {
namespace {

int run_serve(const Line& line) {
  const bool wants_help = std::ranges::count(line.words, "--help") + std::ranges::count(line.words, "-h") != 0;
  return wants_help ? finish(line, options::options_help()) : line.process.serve();
}

int run_config(const Line& line) { return options::run_config_command(line.words); }

int run_discover(const Line& line) {
  const auto parsed = parse_discover(line.words);
  const auto* text = std::get_if<CliText>(&parsed);
  return text != nullptr ? show(*text) : line.process.discover(std::get<DiscoverCommand>(parsed));
}

int run_create_secret(const Line& line) {
  SecretOrder order{line.words[0], {}, line.value("--certificate-for").list};
  for (const std::string& label : line.value("--label").list) {
    const auto equals = label.find('=');
    if (equals == std::string::npos) throw is_not("--label", label, "KEY=VALUE");
    order.labels[label.substr(0, equals)] = label.substr(equals + 1);
  }
  for (const std::string& host : order.hosts) {
    if (base::is_host_valid(host.substr(host.starts_with("*.") ? 2 : 0))) continue;
    throw WrongLine{"--certificate-for: \"" + host + "\" is neither a host name nor an IP address"};
  }
  return line.process.create_secret(order);
}

int run_version(const Line& line) { return finish(line, runtime::describe_version()); }

}  // namespace

Commands local_commands() {
  const Flag output{"--output", "FORM", "text or json"};
  const Flag label{.name = "--label", .value = "KEY=VALUE", .help = "label of the Secret", .is_repeated = true};
  const Flag hosts{.name = "--certificate-for",
                   .value = "HOST",
                   .help = "make an authority and a certificate for these hosts instead",
                   .is_repeated = true};
  return {{"serve", "Runs a member.", "", run_serve, {}, {}, Style::member_options},
          {"config",
           "Prints every option with the value in force and where it came from.",
           "",
           run_config,
           {},
           {output},
           Style::member_options},
          {"discover",
           "Shows which peers each way of finding them sees now.",
           "",
           run_discover,
           {},
           discover_flags(),
           Style::member_options},
          {"create-secret",
           "In a pod: makes a Secret with a random value under the key \"secret\", unless one of this name exists.",
           "The pod's service account needs the verb create on secrets.",
           run_create_secret,
           {{"NAME", "of the Secret, in the pod's namespace"}},
           {label, hosts}},
          client_command(
              {"version", "Prints the version, the commit and the formats of this executable.", "", run_version})};
}

}  // namespace whitewater::cli
