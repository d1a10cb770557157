#include "cli/common_flags.hpp"

#include <CLI/CLI.hpp>
#include <charconv>
#include <limits>

#include "options/value.hpp"

namespace whitewater::cli {
namespace {

constexpr std::uint64_t timeout_ms_max = 3'600'000;

struct Setting {
  std::string text;
  std::string source;  // the flag or the variable
};

// The flag comes first. Empty means not given.
Setting setting_of(const std::string& typed, std::string_view flag, const Environment& environment,
                   std::string_view variable) {
  const auto found = environment.find(std::string(variable));
  if (!typed.empty() || found == environment.end()) return {typed, std::string(flag)};
  return {found->second, std::string(variable)};
}

std::optional<std::string> read_tls(const CommonValues& values, const Environment& environment, TlsSettings& tls) {
  const Setting cert = setting_of(values.cert, "--cert", environment, cli_cert_variable);
  const Setting key = setting_of(values.key, "--key", environment, cli_key_variable);
  if (!cert.text.empty() && key.text.empty()) {
    return cert.source + ": the private key of this certificate is missing; --key or WHITEWATER_KEY names its file";
  }
  if (cert.text.empty() && !key.text.empty()) {
    return key.source + ": the certificate of this key is missing; --cert or WHITEWATER_CERT names its file";
  }
  const Setting name = setting_of(values.tls_server_name, "--tls-server-name", environment, cli_server_name_variable);
  if (!name.text.empty() && !base::is_host_valid(base::without_root(name.text))) {
    return name.source + ": \"" + name.text + "\" is neither a host name nor an IP address";
  }
  const Setting skip =
      setting_of(values.skip_tls_verify, "--insecure-skip-tls-verify", environment, cli_skip_verify_variable);
  const auto skips_verification = skip.text.empty() ? false : options::parse_bool(skip.text);
  if (!skips_verification) return skip.source + ": \"" + skip.text + "\" is not true or false";
  tls = {setting_of(values.cacert, "--cacert", environment, cli_cacert_variable).text, cert.text, key.text, name.text,
         *skips_verification};
  return std::nullopt;
}

std::optional<std::string> read_login(const CommonValues& values, const Environment& environment,
                                      std::optional<Login>& login) {
  const std::string user = setting_of(values.user, "--user", environment, "WHITEWATER_USER").text;
  const bool is_typed = !values.password.empty() || !values.password_file.empty();
  if (user.empty() && is_typed) return "a password needs its user: --user or WHITEWATER_USER";
  if (user.empty()) return std::nullopt;
  login = {user, std::nullopt, setting_of(values.password_file, "", environment, "WHITEWATER_PASSWORD_FILE").text};
  const std::string password = setting_of(values.password, "", environment, "WHITEWATER_PASSWORD").text;
  if (const auto colon = user.find(':'); colon != std::string::npos && !is_typed) {
    login = {user.substr(0, colon), user.substr(colon + 1), ""};
  } else if (!password.empty() && values.password_file.empty()) {
    login->password = password;
  }
  return std::nullopt;
}

std::optional<MemberSettings> read_member(const CommonValues& values, const Environment& environment) {
  const auto text = [&](const std::string& typed, std::string_view variable) {
    return setting_of(typed, "", environment, variable).text;
  };
  MemberSettings member;
  member.files = {text(values.peer_cert_file, "WHITEWATER_PEER_CERT_FILE"),
                  text(values.peer_key_file, "WHITEWATER_PEER_KEY_FILE"),
                  options::split_list(text(values.peer_trusted_ca_file, "WHITEWATER_PEER_TRUSTED_CA_FILE")),
                  text("", "WHITEWATER_PEER_CRL_FILE"),
                  options::split_list(text(values.peer_secret_file, "WHITEWATER_PEER_SECRET_FILE"))};
  if (values.peer_cert_file.empty()) {
    member.files.dial_certificates = text("", "WHITEWATER_PEER_CLIENT_CERT_FILE");
    member.files.dial_key = text("", "WHITEWATER_PEER_CLIENT_KEY_FILE");
  }
  member.allowed_common_names = options::split_list(text("", "WHITEWATER_PEER_CERT_ALLOWED_CN"));
  member.allowed_hosts = options::split_list(text("", "WHITEWATER_PEER_CERT_ALLOWED_HOSTNAME"));
  member.are_optional = values.peer_secret_file.empty() && values.peer_cert_file.empty();
  return member.files.empty() ? std::nullopt : std::optional(std::move(member));
}

}  // namespace

std::string try_help(const std::string& problem, const std::string& command) {
  return "whitewater: " + problem + "\nTry: whitewater " + command + (command.empty() ? "" : " ") + "--help\n";
}

void add_common_flags(CLI::App& app, CommonValues& values) {
  app.add_option("--endpoints", values.endpoints,
                 "list of members to talk to; https:// for TLS (env: WHITEWATER_ENDPOINTS)")
      ->allow_extra_args(false)
      ->type_name("HOST:PORT,...");
  app.add_option("--output", values.output, "simple, table or json (env: WHITEWATER_OUTPUT)")->type_name("FORM");
  app.add_option("--timeout", values.timeout, "longest time for the whole command")
      ->capture_default_str()
      ->type_name("TIME");
  app.add_option("--cacert", values.cacert,
                 "certificates of the authorities to trust, instead of the system's (env: WHITEWATER_CACERT)")
      ->type_name("FILE");
  app.add_option("--cert", values.cert, "certificate of this client (env: WHITEWATER_CERT)")->type_name("FILE");
  app.add_option("--key", values.key, "private key of --cert (env: WHITEWATER_KEY)")->type_name("FILE");
  app.add_option("--tls-server-name", values.tls_server_name,
                 "name in the server's certificate, if it is not the endpoint's (env: WHITEWATER_TLS_SERVER_NAME)")
      ->type_name("NAME");
  app.add_flag("--insecure-skip-tls-verify", values.skip_tls_verify,
               "accept any certificate: whoever is on the way can read and change everything "
               "(env: WHITEWATER_INSECURE_SKIP_TLS_VERIFY)");
  app.add_option("--user", values.user,
                 "user to log in as; without a password the terminal asks for it (env: WHITEWATER_USER)")
      ->type_name("NAME");
  app.add_option("--password-file", values.password_file,
                 "file with the password of --user (env: WHITEWATER_PASSWORD_FILE)")
      ->type_name("FILE");
  app.add_option("--password", values.password,
                 "password of --user; other users of this machine can see a command line (env: WHITEWATER_PASSWORD)")
      ->type_name("TEXT");
  app.add_option("--peer-secret-file", values.peer_secret_file,
                 "secret of the members: act as an administrator without a user (env: WHITEWATER_PEER_SECRET_FILE)")
      ->type_name("FILE");
  app.add_option("--peer-cert-file", values.peer_cert_file,
                 "the same by a member's certificate (env: WHITEWATER_PEER_CERT_FILE)")
      ->type_name("FILE");
  app.add_option("--peer-key-file", values.peer_key_file, "its private key (env: WHITEWATER_PEER_KEY_FILE)")
      ->type_name("FILE");
  app.add_option("--peer-trusted-ca-file", values.peer_trusted_ca_file,
                 "authorities of the members' certificates (env: WHITEWATER_PEER_TRUSTED_CA_FILE)")
      ->type_name("FILE");
}

void add_write_out(CLI::App& app, CommonValues& values) {
  app.add_option("-w,--write-out", values.write_out, "simple, json or fields, as etcdctl prints them")
      ->type_name("FORM");
}

std::optional<std::string> read_endpoints(const CommonValues& values, const Environment& environment,
                                          CliCommand& command) {
  std::string source = "--endpoints";
  std::string joined;
  for (const auto& part : values.endpoints) joined.append(joined.empty() ? "" : ",").append(part);
  if (values.endpoints.empty()) {
    const auto variable = environment.find(std::string(cli_endpoints_variable));
    const bool is_set = variable != environment.end() && !variable->second.empty();
    source = is_set ? std::string(cli_endpoints_variable) : "";
    joined = is_set ? variable->second : std::string(cli_endpoint_default);
  }
  TlsSettings tls;
  if (auto problem = read_tls(values, environment, tls)) return problem;
  std::optional<Login> login;
  if (auto problem = read_login(values, environment, login)) return problem;
  const std::optional<MemberSettings> member = read_member(values, environment);
  constexpr std::string_view plain = "http://", secure = "https://";
  for (std::string endpoint : options::split_list(joined)) {
    const bool is_plain = endpoint.starts_with(plain);
    const bool is_secure = endpoint.starts_with(secure);
    if (is_plain) endpoint.erase(0, plain.size());
    if (is_secure) endpoint.erase(0, secure.size());
    while (endpoint.ends_with('/')) endpoint.pop_back();
    const auto address = base::parse_host_port(endpoint, 8090);
    if (!address) return source + ": \"" + endpoint + "\" is not host:port";
    const bool has_tls = is_secure || (!is_plain && tls != TlsSettings{});
    if (member && (!member->are_optional || (!has_tls && !login))) {
      command.endpoints.push_back({*address, std::nullopt, member, login});
    } else {
      command.endpoints.push_back({*address, has_tls ? std::optional(tls) : std::nullopt, std::nullopt, login});
    }
  }
  if (command.endpoints.empty()) return source + ": names no endpoint";
  if (command.endpoints.size() > cli_endpoints_max) return source + ": more than 64 endpoints";
  return std::nullopt;
}

std::optional<std::string> read_output(const CommonValues& values, const Environment& environment,
                                       CliCommand& command) {
  const bool is_table = command.verb == CliVerb::members || command.verb == CliVerb::status ||
                        command.verb == CliVerb::membership_history;
  command.output = is_table ? CliOutput::table : CliOutput::simple;
  if (!values.write_out.empty()) {
    if (!values.output.empty()) return "--output and --write-out contradict each other; leave one out";
    const std::string word = options::folded(values.write_out);
    if (word == "json") {
      command.output = CliOutput::etcd_json;
    } else if (word == "fields") {
      command.output = CliOutput::fields;
    } else if (word != "simple") {
      return "--write-out: \"" + values.write_out + "\" is not simple|json|fields";
    }
    return std::nullopt;
  }
  std::string form = values.output;
  if (form.empty()) {
    const auto variable = environment.find(std::string(cli_output_variable));
    if (variable == environment.end() || variable->second.empty()) return std::nullopt;
    form = variable->second;
  }
  const std::string word = options::folded(form);
  if (word == "simple")
    command.output = CliOutput::simple;
  else if (word == "table")
    command.output = CliOutput::table;
  else if (word == "json")
    command.output = CliOutput::json;
  else
    return "--output: \"" + form + "\" is not simple|table|json";
  return std::nullopt;
}

std::optional<std::string> read_timeout(const CommonValues& values, CliCommand& command) {
  const auto timeout = options::parse_milliseconds(values.timeout);
  if (!timeout || *timeout == 0 || *timeout > timeout_ms_max) {
    return "--timeout: \"" + values.timeout + "\" is not a time from 1ms to 1h, such as 500ms or 5s";
  }
  command.timeout = std::chrono::milliseconds(*timeout);
  return std::nullopt;
}

std::optional<std::int64_t> read_int64(std::string_view text) {
  const auto count = options::parse_count(text);
  if (!count || *count > static_cast<std::uint64_t>(std::numeric_limits<std::int64_t>::max())) return std::nullopt;
  return static_cast<std::int64_t>(*count);
}

std::optional<std::int64_t> read_lease_id(std::string_view text) {
  constexpr int hexadecimal = 16;
  std::int64_t id = 0;
  const auto read = std::from_chars(text.data(), text.data() + text.size(), id, hexadecimal);
  if (text.empty() || read.ec != std::errc() || read.ptr != text.data() + text.size() || id < 0) return std::nullopt;
  return id;
}

}  // namespace whitewater::cli
