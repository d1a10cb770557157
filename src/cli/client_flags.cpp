#include "cli/client_flags.hpp"

#include <algorithm>
#include <utility>

#include "base/assert.hpp"
#include "options/value.hpp"

namespace whitewater::cli {
namespace {

constexpr std::uint64_t client_timeout_ms_max = 3'600'000;
constexpr std::size_t endpoints_max = 64;
constexpr const char* endpoint_default = "127.0.0.1:8090";

struct Setting {
  std::string text;    // The value of the setting, or an empty string if it was not given.
  std::string source;  // The name of the flag or environment variable that the value came from.
};

struct Settings {
  const Line& line;
  Environment environment = line.process.environment();

  [[nodiscard]] std::string variable(const std::string& name) const {
    const auto found = environment.find(name);
    return found == environment.end() ? "" : found->second;
  }
  // Returns the value of `flag`, or of its environment variable if the flag was not given.
  [[nodiscard]] Setting of(const std::string& flag) const {
    if (!line.text(flag).empty()) return {line.text(flag), flag};
    const std::string& name = std::ranges::find(line.command->flags, flag, &Flag::name)->variable;
    return {variable(name), name};
  }
};

client::TlsSettings read_tls(const Settings& settings) {
  const Setting cert = settings.of("--cert");
  const Setting key = settings.of("--key");
  if (!cert.text.empty() && key.text.empty()) {
    throw WrongLine{cert.source +
                    ": the private key of this certificate is missing; --key or WHITEWATER_KEY names its file"};
  }
  if (cert.text.empty() && !key.text.empty()) {
    throw WrongLine{key.source + ": the certificate of this key is missing; --cert or WHITEWATER_CERT names its file"};
  }
  const Setting name = settings.of("--tls-server-name");
  if (!name.text.empty() && !base::is_host_valid(base::without_root(name.text))) {
    throw WrongLine{name.source + ": \"" + name.text + "\" is neither a host name nor an IP address"};
  }
  const Setting skip = settings.of("--insecure-skip-tls-verify");
  const auto skips_verification = skip.text.empty() ? false : options::parse_bool(skip.text);
  if (!skips_verification) throw is_not(skip.source, skip.text, "true or false");
  return {settings.of("--cacert").text, cert.text, key.text, name.text, *skips_verification};
}

std::optional<client::Login> read_login(const Settings& settings) {
  const std::string user = settings.of("--user").text;
  const bool is_file_typed = !settings.line.text("--password-file").empty();
  const bool is_typed = is_file_typed || !settings.line.text("--password").empty();
  if (user.empty() && is_typed) throw WrongLine{"a password needs its user: --user or WHITEWATER_USER"};
  if (user.empty()) return std::nullopt;
  if (const auto colon = user.find(':'); colon != std::string::npos && !is_typed) {
    return client::Login{user.substr(0, colon), user.substr(colon + 1), ""};
  }
  client::Login login{user, std::nullopt, settings.of("--password-file").text};
  const std::string password = settings.of("--password").text;
  if (!password.empty() && !is_file_typed) login.password = password;
  return login;
}

std::optional<client::MemberSettings> read_member(const Settings& settings) {
  client::MemberSettings member;
  member.files = {settings.of("--peer-cert-file").text, settings.of("--peer-key-file").text,
                  options::split_list(settings.of("--peer-trusted-ca-file").text),
                  settings.variable("WHITEWATER_PEER_CRL_FILE"),
                  options::split_list(settings.of("--peer-secret-file").text)};
  const bool is_certificate_typed = !settings.line.text("--peer-cert-file").empty();
  if (!is_certificate_typed) {
    member.files.dial_certificates = settings.variable("WHITEWATER_PEER_CLIENT_CERT_FILE");
    member.files.dial_key = settings.variable("WHITEWATER_PEER_CLIENT_KEY_FILE");
  }
  member.allowed_common_names = options::split_list(settings.variable("WHITEWATER_PEER_CERT_ALLOWED_CN"));
  member.allowed_hosts = options::split_list(settings.variable("WHITEWATER_PEER_CERT_ALLOWED_HOSTNAME"));
  member.are_optional = settings.line.text("--peer-secret-file").empty() && !is_certificate_typed;
  return member.files.empty() ? std::nullopt : std::optional(std::move(member));
}

std::vector<client::Endpoint> read_endpoints(const Settings& settings) {
  Setting list = settings.of("--endpoints");
  if (list.text.empty()) list.text = endpoint_default;
  if (settings.line.has("--endpoints"))
    list = {options::join_list(settings.line.value("--endpoints").list), "--endpoints"};
  const client::TlsSettings tls = read_tls(settings);
  const auto login = read_login(settings);
  const auto member = read_member(settings);
  constexpr std::string_view plain = "http://", secure = "https://";
  std::vector<client::Endpoint> endpoints;
  for (std::string endpoint : options::split_list(list.text)) {
    const bool is_plain = endpoint.starts_with(plain);
    const bool is_secure = endpoint.starts_with(secure);
    if (is_plain) endpoint.erase(0, plain.size());
    if (is_secure) endpoint.erase(0, secure.size());
    while (endpoint.ends_with('/')) endpoint.pop_back();
    const auto address = base::parse_host_port(endpoint, 8090);
    if (!address) throw is_not(list.source, endpoint, "host:port");
    const bool has_tls = is_secure || (!is_plain && tls != client::TlsSettings{});
    if (member && (!member->are_optional || (!has_tls && !login))) {
      endpoints.push_back({*address, std::nullopt, member, login});
    } else {
      endpoints.push_back({*address, has_tls ? std::optional(tls) : std::nullopt, std::nullopt, login});
    }
  }
  if (endpoints.empty()) throw WrongLine{list.source + ": names no endpoint"};
  if (endpoints.size() > endpoints_max) throw WrongLine{list.source + ": more than 64 endpoints"};
  return endpoints;
}

Output read_output(const Settings& settings) {
  const Line& line = settings.line;
  const bool is_typed = !line.text("--output").empty();
  if (line.values.contains("--write-out") && !line.text("--write-out").empty()) {
    if (is_typed)
      throw WrongLine{"--output and --write-out contradict each other; leave one out", EtcdctlExit::feature};
    const std::string word = options::folded(line.text("--write-out"));
    if (word == "simple") return Output::simple;
    if (word == "json") return Output::etcd_json;
    if (word == "fields") return Output::fields;
    throw is_not("--write-out", line.text("--write-out"), "simple|json|fields", EtcdctlExit::feature);
  }
  const std::string form = settings.of("--output").text;
  if (form.empty()) return line.command->shows_table ? Output::table : Output::simple;
  const std::string word = options::folded(form);
  if (word == "simple") return Output::simple;
  if (word == "json") return Output::json;
  if (word == "yaml" && line.command->name == "export") return Output::simple;
  if (word != "table") throw is_not("--output", form, "simple|table|json", EtcdctlExit::feature);
  if (!line.is_etcdctl()) return Output::table;
  if (is_typed) throw WrongLine{"--output: this command has no table", EtcdctlExit::feature};
  // WHITEWATER_OUTPUT=table applies to all commands, so a command without a table falls back to simple output.
  return Output::simple;
}

Flag with_variable(const char* name, const char* value, const char* variable, const char* help) {
  return {.name = name, .value = value, .help = help, .variable = variable};
}

Flags key_flags(const Command& command) {
  if (std::ranges::none_of(command.arguments, &Argument::is_key)) return {};
  return {{"--escaped", "", "keys are written as top and the tables print them: \\xNN is a byte"}};
}

}  // namespace

Flags client_flags() {
  Flags flags{
      with_variable("--endpoints", "HOST:PORT,...", "WHITEWATER_ENDPOINTS",
                    "list of members to talk to; https:// for TLS"),
      with_variable("--output", "FORM", "WHITEWATER_OUTPUT", "simple, table or json"),
      {.name = "--timeout", .value = "TIME", .help = "longest time for the whole command", .fallback = "10s"},
      with_variable("--cacert", "FILE", "WHITEWATER_CACERT",
                    "certificates of the authorities to trust, instead of the system's"),
      with_variable("--cert", "FILE", "WHITEWATER_CERT", "certificate of this client"),
      with_variable("--key", "FILE", "WHITEWATER_KEY", "private key of --cert"),
      with_variable("--tls-server-name", "NAME", "WHITEWATER_TLS_SERVER_NAME",
                    "name in the server's certificate, if it is not the endpoint's"),
      with_variable("--insecure-skip-tls-verify", "", "WHITEWATER_INSECURE_SKIP_TLS_VERIFY",
                    "accept any certificate: whoever is on the way can read and change everything"),
      with_variable("--user", "NAME", "WHITEWATER_USER",
                    "user to log in as; without a password the terminal asks for it"),
      with_variable("--password-file", "FILE", "WHITEWATER_PASSWORD_FILE", "file with the password of --user"),
      with_variable("--password", "TEXT", "WHITEWATER_PASSWORD",
                    "password of --user; other users of this machine can see a command line"),
      with_variable("--peer-secret-file", "FILE", "WHITEWATER_PEER_SECRET_FILE",
                    "secret of the members: act as an administrator without a user"),
      with_variable("--peer-cert-file", "FILE", "WHITEWATER_PEER_CERT_FILE", "the same by a member's certificate"),
      with_variable("--peer-key-file", "FILE", "WHITEWATER_PEER_KEY_FILE", "its private key"),
      with_variable("--peer-trusted-ca-file", "FILE", "WHITEWATER_PEER_TRUSTED_CA_FILE",
                    "authorities of the members' certificates")};
  flag_in(flags, "--endpoints").is_repeated = true;
  flag_in(flags, "--output").alias = "-o";
  return flags;
}

Flag write_out_flag() { return {"--write-out", "FORM", "simple, json or fields, as etcdctl prints them", "-w"}; }

Flag& flag_in(Flags& flags, std::string_view name) {
  const auto found = std::ranges::find(flags, name, &Flag::name);
  WW_ASSERT(found != flags.end());
  return *found;
}

Command client_command(Command command) {
  command.flags = client_flags() + command.flags + key_flags(command);
  return command;
}

Command etcdctl_command(Command command) {
  command.style = Style::etcdctl;
  command.flags = client_flags() + Flags{write_out_flag()} + command.flags + key_flags(command);
  flag_in(command.flags, "--output").help = "simple, or json: the API's own answer";
  return command;
}

Command long_etcdctl_command(Command command) {
  command = etcdctl_command(std::move(command));
  flag_in(command.flags, "--timeout").help = "longest time for one request; the command itself has no limit";
  return command;
}

void read_client_flags(Line& line) {
  const bool is_client = line.values.contains("--endpoints");
  const bool has_output = std::ranges::count(line.command->flags, "WHITEWATER_OUTPUT", &Flag::variable) != 0;
  const Settings settings{line};
  if (is_client) line.target.endpoints = read_endpoints(settings);
  if (has_output) line.output = read_output(settings);
  if (!is_client) return;
  const auto timeout = options::parse_milliseconds(line.text("--timeout"));
  if (!timeout || *timeout == 0 || *timeout > client_timeout_ms_max) {
    throw is_not("--timeout", line.text("--timeout"), "a time from 1ms to 1h, such as 500ms or 5s", EtcdctlExit::error);
  }
  line.target.timeout = std::chrono::milliseconds(*timeout);
}

}  // namespace whitewater::cli
