#include "cli/secret_order.hpp"

#include <CLI/CLI.hpp>

#include "cli/common_flags.hpp"
#include "options/command_line.hpp"

namespace whitewater::cli {

std::variant<SecretOrder, CliText> parse_secret_order(const std::vector<std::string>& arguments) {
  const auto wrong = [](const std::string& problem) { return CliText{true, try_help(problem, "create-secret")}; };
  SecretOrder order;
  std::vector<std::string> labels;
  CLI::App app("In a pod: makes a Secret with a random value under the key \"secret\", unless one of this name exists.",
               "whitewater create-secret");
  app.footer("The pod's service account needs the verb create on secrets.");
  app.add_option("NAME", order.name, "of the Secret, in the pod's namespace")->required();
  app.add_option("--label", labels, "label of the Secret")->type_name("KEY=VALUE")->allow_extra_args(false);
  app.add_option("--certificate-for", order.hosts, "make an authority and a certificate for these hosts instead")
      ->type_name("HOST")
      ->allow_extra_args(false);
  try {
    options::parse_command_line(app, arguments);
  } catch (const CLI::CallForHelp&) {
    return CliText{false, app.help()};
  } catch (const CLI::ParseError& problem) {
    return wrong(problem.what());
  }
  for (const std::string& label : labels) {
    const auto equals = label.find('=');
    if (equals == std::string::npos) return wrong("--label: \"" + label + "\" is not KEY=VALUE");
    order.labels[label.substr(0, equals)] = label.substr(equals + 1);
  }
  for (const std::string& host : order.hosts) {
    if (!base::is_host_valid(host.substr(host.starts_with("*.") ? 2 : 0)))
      return wrong("--certificate-for: \"" + host + "\" is neither a host name nor an IP address");
  }
  return order;
}

}  // namespace whitewater::cli
